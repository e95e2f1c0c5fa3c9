import type { KvTarget, Workload, WorkloadConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { type ApplicationRoute, createKeyValueClients } from './key-value-clients.js';

const files = { password: 'issued' };

/** Tries a login with a workload whose set-up calls `reach`. */
function tryLogin(reach: (connection: WorkloadConnection) => Promise<unknown>) {
  const target = (member: string) =>
    ({ member, put: () => Promise.resolve({ kind: 'ok', result: null }) }) as unknown as KvTarget;
  const workload = { target, setUp: reach } as unknown as Workload;
  const route = {
    serviceAddresses: new Map([['kv-1', '10.0.0.1']]),
    dial: () => Promise.resolve('dialled'),
  } as unknown as ApplicationRoute;
  return createKeyValueClients(workload, route).tryLogin(files, 'key');
}

test('an application gets the issued files', async () => {
  const seen: unknown[] = [];
  const answers = await tryLogin(({ application }) => Promise.resolve(seen.push(application?.credentials)));
  expect(seen).toEqual([files]);
  expect(answers).toEqual([{ kind: 'ok', result: null }]);
});

test.each<[string, (connection: WorkloadConnection) => Promise<unknown>]>([
  ['secrets', (connection) => connection.secrets()],
  ['tunnels', (connection) => connection.forward('kv-1', 7000)],
])("a workload that needs the operator's %s fails", async (_, reach) => {
  expect(await tryLogin(reach)).toEqual([
    { kind: 'unknown', because: 'an application has only its own files' },
  ]);
});
