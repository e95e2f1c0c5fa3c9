import { once } from 'node:events';
import { access, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RehearsalCloud } from '../cloud/rehearsal-cloud.js';
import { forced } from '../test-support/judged-result.js';
import { simulateEvidence } from '../test-support/material.js';
import type { BothImages } from './both-images.js';
import type { RehearsalActions } from './rehearse.js';
import { Fakes, image } from '../test-support/rehearsal-fakes.js';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-rehearse-'));
});
afterEach(() => rm(folder, { recursive: true }));

const red: Partial<RehearsalActions> = {
  runScenario: async () => ({ ...(await simulateEvidence()), ...forced }),
};
const kept = { keepOnFailure: true };

test('a passed rehearsal has a verdict, a report on disk, and no leftovers', async () => {
  const fakes = new Fakes(folder);
  const result = await fakes.rehearse({}, kept);
  expect(result).toMatchObject({
    kind: 'judged',
    outcome: { verdict: { kind: 'passed' }, left: { kind: 'nothing' } },
  });
  expect(fakes.phases()).toEqual([
    'start the cloud',
    'find or build the images',
    'destroy',
    'stop the cloud',
    'search for leftover resources',
  ]);
  expect(fakes.did).toEqual(['remove', 'stop the cloud']);
  const outcome: unknown = JSON.parse(await readFile(join(folder, 'outcome.json'), 'utf8'));
  expect(outcome).toMatchObject({ outcome: 'told', left: { kind: 'nothing' } });
});

test('leftovers in the environment, the state, the cloud and the host all appear in the verdict', async () => {
  const fakes = new Fakes(folder);
  fakes.environment.remove = () => Promise.reject(new Error('Leftover resources of test-1: vol-1.'));
  fakes.place[Symbol.asyncDispose] = () => Promise.reject(new Error('the engine does not answer'));
  const result = await fakes.rehearse({
    leftInState: () => Promise.resolve(['state object x']),
    leftOnHost: () => Promise.resolve(['route 10.0.0.0/16']),
  });
  const what = ['Leftover resources of test-1: vol-1.', 'state object x', 'route 10.0.0.0/16'];
  expect(result).toMatchObject({
    kind: 'judged',
    outcome: { verdict: { kind: 'failed' }, left: { kind: 'some', what } },
  });
});

test('a cloud that fails to stop is not reported as leaving nothing', async () => {
  const fakes = new Fakes(folder);
  fakes.place[Symbol.asyncDispose] = () => Promise.reject(new Error('the engine does not answer'));
  expect(await fakes.rehearse()).toMatchObject({
    outcome: { left: { kind: 'not-looked', because: 'the engine does not answer' } },
  });
});

test('if the cloud does not start, nothing is removed and the leftovers are unknown', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('Docker does not answer.');
  const result = await fakes.rehearse({ openCloud: () => Promise.reject(error) });
  expect(result).toEqual({
    kind: 'failed',
    error,
    left: { kind: 'not-looked', because: 'no cloud was started' },
  });
  expect([fakes.phases(), fakes.did]).toEqual([['start the cloud'], []]);
});

test('a failed image build stops the cloud, which removes the build’s resources', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('No archive answers.');
  const result = await fakes.rehearse({ bothImages: () => Promise.reject(error) });
  expect(result).toEqual({ kind: 'failed', error, left: { kind: 'nothing' } });
  expect(fakes.did).toEqual(['stop the cloud']);
});

test('a failed creation aborts the second build, which ends before anything is removed', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('No capacity.');
  const result = await fakes.rehearse({
    bothImages: async ({ onStartingImage, interrupts }) => {
      onStartingImage?.({ from: image } as unknown as BothImages);
      await once(interrupts.first, 'abort');
      await setImmediate();
      fakes.did.push('end the build');
      throw new Error('aborted');
    },
    runScenario: () => Promise.reject(error),
  });
  expect(result).toMatchObject({ kind: 'failed', error });
  expect(fakes.did).toEqual(['end the build', 'remove', 'stop the cloud']);
});

test('a failed second build interrupts the creation, is the reported cause, and keeps no cluster', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('The script has a typo.');
  const actions: Partial<RehearsalActions> = {
    bothImages: async ({ onStartingImage }) => {
      onStartingImage?.({ from: image } as unknown as BothImages);
      await setImmediate();
      throw error;
    },
    runScenario: async (_, { session: { interrupts } }) => {
      await once(interrupts.first, 'abort');
      fakes.did.push(`stop ${interrupts.readStopRequest()}`);
      throw new Error('interrupted');
    },
  };
  expect(await fakes.rehearse(actions, kept)).toMatchObject({ kind: 'failed', error });
  expect(fakes.did).toEqual(['stop now', 'remove', 'stop the cloud']);
});

test('an environment that cannot be opened fails with its reason, and the cloud is stopped', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('The key pair exists already.');
  const result = await fakes.rehearse({ openThrowaway: () => Promise.reject(error) });
  expect(result).toEqual({
    kind: 'failed',
    error,
    left: { kind: 'not-looked', because: 'no environment was created' },
  });
  expect(fakes.did).toEqual(['stop the cloud']);
});

test('an error that prevents a verdict is printed before the cleanup', async () => {
  const fakes = new Fakes(folder);
  const error = new Error('The cluster could not be created.');
  const result = await fakes.rehearse({ runScenario: () => Promise.reject(error) });
  expect(result).toEqual({ kind: 'failed', error, left: { kind: 'nothing' } });
  const [said] = fakes.lines.filter((line) =>
    line.includes('the rehearsal failed: Error: The cluster could not'),
  );
  expect(fakes.lines.indexOf(said ?? '')).toBeLessThan(
    fakes.lines.findIndex((line) => line.endsWith('destroy')),
  );
});

test('evidence that cannot be evaluated leaves no environment behind', async () => {
  const fakes = new Fakes(folder);
  const unreadable = { ...(await simulateEvidence()), run: null } as unknown as Awaited<
    ReturnType<typeof simulateEvidence>
  >;
  const result = await fakes.rehearse({ runScenario: () => Promise.resolve(unreadable) });
  expect(result).toMatchObject({ kind: 'failed', left: { kind: 'nothing' } });
  expect(fakes.did).toEqual(['remove', 'stop the cloud']);
});

test('with --keep-on-failure, a failed rehearsal and its report are kept until Ctrl-C stops the cloud', async () => {
  const fakes = new Fakes(folder);
  const running = fakes.rehearse(red, kept);
  await expect.poll(() => fakes.lines.at(-1)).toContain('Ctrl-C to stop the local cloud');
  const written: unknown = JSON.parse(await readFile(join(folder, 'outcome.json'), 'utf8'));
  expect(written).toMatchObject({ left: { kind: 'kept' } });
  expect(fakes.did).toEqual(['keep']);
  fakes.stop.abort();
  expect(await running).toMatchObject({
    kind: 'judged',
    outcome: { verdict: { kind: 'failed' }, left: { kind: 'nothing' } },
  });
  expect(fakes.did).toEqual(['keep', 'stop the cloud']);
});

test('without --keep-on-failure, a failed rehearsal is removed', async () => {
  const fakes = new Fakes(folder);
  expect(await fakes.rehearse(red)).toMatchObject({ outcome: { verdict: { kind: 'failed' } } });
  expect(fakes.did).toEqual(['remove', 'stop the cloud']);
});

test('in an AWS account, a kept environment outlives the command', async () => {
  const fakes = new Fakes(folder);
  const account = { environment: 'test-1', stateBucket: 'bucket', keep: () => Promise.resolve() };
  const openCloud = (): Promise<RehearsalCloud> =>
    Promise.resolve({ ...fakes.place, local: null, account } as unknown as RehearsalCloud);
  const result = await fakes.rehearse({ ...red, openCloud }, { ...kept, cloud: 'aws' });
  expect(result).toMatchObject({ kind: 'judged', outcome: { left: { kind: 'kept' } } });
});

test('if keeping fails, the environment is not removed and the leftovers are unknown', async () => {
  const fakes = new Fakes(folder);
  fakes.environment.keep = () => Promise.reject(new Error('no space left'));
  const result = await fakes.rehearse(red, kept);
  expect(result).toMatchObject({ outcome: { left: { kind: 'not-looked', because: 'no space left' } } });
  expect(fakes.did).toEqual(['stop the cloud']);
});

test('an interrupted rehearsal is neither evaluated nor kept, and everything is removed', async () => {
  for (const ending of [() => simulateEvidence(), () => Promise.reject(new Error('aborted'))]) {
    const fakes = new Fakes(folder);
    const runScenario = (): ReturnType<typeof simulateEvidence> => {
      fakes.stop.abort(new Error('stopped'));
      return ending();
    };
    expect(await fakes.rehearse({ runScenario }, kept)).toEqual({
      kind: 'stopped',
      left: { kind: 'nothing' },
    });
    expect(fakes.did).toEqual(['remove', 'stop the cloud']);
    await expect(access(join(folder, 'outcome.json'))).rejects.toThrow('ENOENT');
  }
});

test('Ctrl-C during the cleanup keeps the verdict', async () => {
  const fakes = new Fakes(folder);
  const { remove } = fakes.environment;
  fakes.environment.remove = () => {
    fakes.stop.abort();
    return remove();
  };
  expect(await fakes.rehearse()).toMatchObject({ kind: 'judged', outcome: { verdict: { kind: 'passed' } } });
});

test('a report that cannot be written is a failure that lists the leftovers', async () => {
  const fakes = new Fakes(folder);
  fakes.environment.remove = async () => {
    await rm(folder, { recursive: true });
    fakes.did.push('remove');
  };
  const result = await fakes.rehearse();
  expect(result).toMatchObject({ kind: 'failed', left: { kind: 'nothing' } });
  folder = await mkdtemp(join(tmpdir(), 'moult-rehearse-'));
});
