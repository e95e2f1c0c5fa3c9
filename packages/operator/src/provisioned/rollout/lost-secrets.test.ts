// @module-tag programs
import type { ClusterSecrets } from '@moult/aws/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { requireCapability } from '@moult/service';
import { postgres } from '@moult/postgres-probe/service';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { description, instances } from '../../testing/test-session.js';
import { applyStackWithSecrets } from './apply-stack.js';
import { describeCluster } from './finish-creation.js';
import { admitStep } from '../../testing/run-commands.js';

test('applying a stack does not generate a replacement for a lost gossip key while instances run', async () => {
  const account = recordedSession({ DescribeInstancesCommand: { Reservations: [{ Instances: instances }] } });
  const { session } = fakeTerraform(account.session);
  const ask = () => Promise.resolve({ kind: 'not-told', because: 'no server is reachable' } as const);
  const service = { ...session.release.service, sharedSecret: { name: 'gossip-key', byHand: '', ask } };
  const applied = applyStackWithSecrets(admitStep({ ...session, release: { ...session.release, service } }));
  await expect(applied).rejects.toMatchObject({ exitCode: 4 });
  expect(account.writes).toEqual([]);
});

test('a lost PostgreSQL password is not replaced with a new one', async () => {
  const stored = new Map<string, string>();
  const secrets = {
    list: () => Promise.resolve([...stored.keys()]),
    ensure: (name: string, make: () => string) => {
      if (stored.has(name)) return Promise.resolve('found');
      stored.set(name, make());
      return Promise.resolve('created');
    },
  } as unknown as ClusterSecrets;
  await requireCapability(postgres, 'provisioning').ensureSecrets(secrets, description, Date.now());
  expect(stored.delete('superuser-password')).toBe(true);
  const before = new Map(stored);
  await expect(
    requireCapability(postgres, 'provisioning').ensureSecrets(secrets, description, Date.now()),
  ).rejects.toThrow('superuser-password');
  expect(stored).toEqual(before);
});

test.each([
  ['names lost secrets if instances run', instances, true],
  ['does not miss the secrets of a cluster without instances', [], false],
])('status %s', async (_, Instances, isNamed) => {
  const { session } = recordedSession({ DescribeInstancesCommand: { Reservations: [{ Instances }] } });
  const service = { ...session.release.service, provisioning: requireCapability(postgres, 'provisioning') };
  const { ports } = new Scenario({ seed: 1, nodes: 3, running: 'nothing' }).hands();
  const { repair } = await describeCluster(
    { ...session, release: { ...session.release, service } },
    description,
    { observationPorts: ports },
  );
  expect(repair?.problems.join().includes('superuser-password')).toBe(isNamed);
  expect(repair?.next?.text === 'npx infra-v1 plan').toBe(isNamed);
});
