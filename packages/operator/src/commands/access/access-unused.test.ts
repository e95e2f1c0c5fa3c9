import { consul } from '@moult/consul-probe/service';
import { type AccessGrant, requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { readMonitoring } from '../status/monitoring.js';
import { BackupAccount } from '../../testing/backup-account.js';
import { description } from '../../testing/test-session.js';
import { openObservedCluster } from '../../provisioned/rollout/open-run.js';
import { renewCertificates } from '../../testing/run-commands.js';

/** A cluster of a service like PostgreSQL, whose applications may have passwords that Moult did not issue. */
function createCluster(grants: readonly AccessGrant[] = []) {
  const { session: base } = new BackupAccount();
  const { service } = base.release;
  const list = vi.fn(() => Promise.resolve(grants));
  const access = { ...requireCapability(consul, 'access'), list, neverExpires: true } as const;
  const provisioning = {
    ...requireCapability(service, 'provisioning'),
    operatorOnlySecrets: [],
    passwords: { names: ['password'], change: () => Promise.resolve() },
  };
  const said: string[] = [];
  const release = { ...base.release, service: { ...service, access, provisioning } };
  return { session: { ...base, release, say: (line: string) => void said.push(line) }, list, said };
}

test('status lists the certificates without reading grants that never expire', async () => {
  const { session, list } = createCluster();
  expect((await readMonitoring(session, undefined)).certificates).toEqual([]);
  expect(list).not.toHaveBeenCalled();
});

test('a client needs no permission for operator-only secrets if the service has none', async () => {
  const { session } = createCluster();
  const ssm = { send: () => Promise.reject(new Error('denied')) } as never;
  await using opened = await openObservedCluster(
    { ...session, clients: { ...session.clients, ssm } },
    description,
  );
  expect(await opened.reach.operatorOnly?.()).toEqual(new Map());
});

test.each([
  [[], false],
  [[{ name: 'shop', may: 'write', ends: null }], true],
])('a password rotation advises access issue only if it was used: %j', async (grants, isAdvised) => {
  const { session, said } = createCluster(grants);
  await renewCertificates(session, 'passwords');
  expect(said.join('\n').includes('access issue')).toBe(isAdvised);
});
