import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Fakes } from '../test-support/rehearsal-fakes.js';
import type { RehearsalActions } from './rehearse.js';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-logs-'));
});
afterEach(() => rm(folder, { recursive: true }));

const attempt = [
  ...Array.from({ length: 30 }, (_, at) => `kv[7]: line ${String(at)}`),
  'kv[7]: there is no setting log.konsole',
  'systemd[1]: kv.service: Main process exited, code=exited, status=1/FAILURE',
];
const log = [...attempt, ...attempt.slice(0, 25)].map(
  (line) => `2027-01-08T10:00:00.000000+0000 host ${line}`,
);
const readServiceLogs = () =>
  Promise.resolve(
    new Map([
      ['kv-1', 'fine'],
      ['kv-2', log.join('\n')],
    ]),
  );

const haltedCreation: RehearsalActions['runScenario'] = ({ watch }) => {
  const evidence = [
    {
      kind: 'not-yet',
      on: 'member-health',
      says: 'kv-2: kv keeps failing: "there is no setting log.konsole"',
      evidence: {},
    },
  ] as const;
  const halt = { subject: 'kv-1', step: 'prove', because: 'too late', evidence, safe: [], next: [] } as const;
  watch.see({ seq: 1, id: '1', at: 0, by: 'ada', fact: { kind: 'halted', halt } } satisfies Entry);
  return Promise.reject(new Error('no cluster'));
};

test('a crash loop is quoted around its error, and every journal is saved before the cleanup', async () => {
  const fakes = new Fakes(folder);
  await fakes.rehearse({ runScenario: haltedCreation, readServiceLogs });
  const quoted = fakes.lines.flatMap((line) => /(kv\[7\]|systemd).*/.exec(line)?.[0] ?? []);
  expect(quoted).toEqual([...attempt.slice(25), ...attempt.slice(0, 13)]);
  expect(await readdir(join(folder, 'journals'))).toEqual(['kv-1.log', 'kv-2.log']);
  expect(fakes.lines.join('\n')).toMatch(/journals of the nodes are in [^]*── destroy/);
});

test('unreadable journals do not prevent the cleanup', async () => {
  const fakes = new Fakes(folder);
  await fakes.rehearse({
    runScenario: haltedCreation,
    readServiceLogs: () => Promise.reject(new Error('no stack')),
  });
  expect(fakes.did).toEqual(['remove', 'stop the cloud']);
});

test('a rehearsal that passes saves the journals too', async () => {
  await new Fakes(folder).rehearse({ readServiceLogs });
  expect(await readdir(join(folder, 'journals'))).toHaveLength(2);
});

test('an interrupted rehearsal saves the journals before the cleanup', async () => {
  const fakes = new Fakes(folder);
  const runScenario = () => {
    fakes.stop.abort();
    return Promise.reject(new Error('interrupted'));
  };
  expect(await fakes.rehearse({ runScenario, readServiceLogs })).toMatchObject({ kind: 'stopped' });
  expect(await readdir(join(folder, 'journals'))).toHaveLength(2);
  expect(fakes.lines.join('\n')).toMatch(/journals of the nodes are in [^]*── destroy/);
});

test('a second interrupt ends the wait for the journals', async () => {
  const fakes = new Fakes(folder);
  const second = new AbortController();
  Object.assign(fakes.interrupts, { second: second.signal });
  const hang = () => new Promise<never>(() => setImmediate(() => second.abort()));
  await fakes.rehearse({ runScenario: haltedCreation, readServiceLogs: hang });
  expect(fakes.did).toEqual(['remove', 'stop the cloud']);
});

test('a process that ends with the quoted line is also quoted from its start', async () => {
  const fakes = new Fakes(folder);
  const own = attempt.slice(0, -1);
  const logs = new Map([['kv-2', [...own, 'kv[8]: line 0'].join('\n')]]);
  await fakes.rehearse({ runScenario: haltedCreation, readServiceLogs: () => Promise.resolve(logs) });
  const quoted = fakes.lines.flatMap((line) => /kv\[\d\].*/.exec(line)?.[0] ?? []);
  expect(quoted).toEqual([...own.slice(0, 10), ...own.slice(-10)]);
});
