import { thisProcess } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import type { BuildEvent } from '../build/events.js';
import { ec2Error, fakeEc2 } from '../testing/fake-ec2.js';
import { sweepAgain } from './sweep-again.js';

const world = { build: 'consul-v1', here: thisProcess(), now: new Date('2030-01-01T12:00:00Z') };

/** Returns the events of a final cleanup pass against an EC2 that responds with `answer`. */
async function told(answer: () => unknown, signal?: AbortSignal): Promise<BuildEvent[]> {
  const events: BuildEvent[] = [];
  await sweepAgain(fakeEc2(answer).ec2, world, { watch: (event) => events.push(event), signal });
  return events;
}

const note = (why: string): BuildEvent => ({
  kind: 'note',
  text: `skipped the final cleanup, which the next build will do: ${why}`,
});

// The image is already published, so an error in the final cleanup must not fail the build.
test('a failed final cleanup is reported as a note, and the build succeeds', async () => {
  const events = await told(() => Promise.reject(ec2Error('UnauthorizedOperation')));
  expect(events).toHaveLength(1);
  expect(events[0]).toMatchObject({
    kind: 'note',
    text: expect.stringContaining('UnauthorizedOperation') as string,
  });
});

test('an interrupted final cleanup is also a note, and one that finds nothing reports nothing', async () => {
  const events = await told(() => ({}), AbortSignal.abort(new Error('interrupted')));
  expect(events).toEqual([note('interrupted')]);
  expect(await told(() => ({}))).toEqual([]);
});
