import { type ClusterSession, neverInterrupted } from '@moult/operator/internal';
import { NoSuchKey, S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import type { RunRead } from '../watch/journal.js';
import { playScenario, type ScenarioContext } from './scenario.js';

/** A scenario context whose cluster has no journal. */
function stageThat(first: AbortSignal, say: (line: string) => void): ScenarioContext {
  const s3 = new S3Client({ region: 'nowhere' });
  s3.send = () => Promise.reject(new NoSuchKey({ message: 'none', $metadata: { httpStatusCode: 404 } }));
  const session = {
    clients: { s3 },
    stateBucket: 'state',
    config: { environment: 'test-1' },
    release: { service: { name: 'consul' } },
    interrupts: { ...neverInterrupted(), first },
  } as unknown as ClusterSession;
  return { session, say, created: { run: 'created' } as RunRead } as unknown as ScenarioContext;
}

const play = (): Promise<never> => Promise.reject(new Error('example failure'));

test('a scenario that throws keeps its evidence, and its own checks are undecided', async () => {
  const said: string[] = [];
  const stage = stageThat(new AbortController().signal, (line) => said.push(line));
  expect(await playScenario({ play }, stage)).toEqual({
    run: null,
    faults: [],
    checks: [
      {
        name: 'the scenario ran to its end',
        held: 'undecided',
        evidence: 'example failure',
      },
    ],
  });
  expect(said).toEqual(['the scenario stopped: example failure']);
});

test('an interrupted scenario is not evaluated', async () => {
  const stop = new AbortController();
  stop.abort(new Error('stopped'));
  const stage = stageThat(stop.signal, () => undefined);
  await expect(playScenario({ play }, stage)).rejects.toThrow('stopped');
});
