import { connect } from 'node:net';
import { validFrom } from '@moult/member-probe/certificates';
import type { RestoreContext } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applicationLogins } from '../access/application-logins.js';
import { admit } from '../access/issue.js';
import { demandLogin } from '../access/demand-login.js';
import { ensureClusterSecrets } from '../access/ensure-cluster-secrets.js';
import { authOf, type EtcdReach } from '../access/reach.js';
import { Cluster } from '../test-support/cluster.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { etcdBackup } from './backup.js';
import { etcdLogins } from './logins.js';

const [secrets, operators] = [new MemorySecrets(), new MemorySecrets()];
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.start({
    version: '3.5.16',
    tls: 'yes',
    secrets: async (nodes) => {
      await ensureClusterSecrets(
        { nodes: secrets, operators },
        { nodes, login: 'wanted', validity: validFrom(Date.now()) },
      );
      return secrets.kept;
    },
  });
  await demandLogin(openContext(), 'now');
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** The context of a new command, which has not logged in yet. */
function openContext(): RestoreContext {
  const reach: EtcdReach = {
    nodes: cluster.members.map(({ spec }) => spec.node),
    forward: (node, port) =>
      Promise.resolve(() => Promise.resolve(connect(port, cluster.member(node).spec.address))),
    secrets: () => Promise.resolve(secrets.kept),
    operatorOnly: () => Promise.resolve(operators.kept),
    now: Date.now,
  };
  return { reach, secrets, operators, saved: operators.kept } as unknown as RestoreContext;
}

async function tryAll(): Promise<readonly boolean[]> {
  const context = openContext();
  const stored = await etcdLogins.list(context);
  return Promise.all(stored.map((login) => login.isAccepted(context.reach.nodes[0] ?? '')));
}

async function changePasswords(): Promise<void> {
  const auth = await authOf(openContext().reach);
  for (const name of ['operator', 'root']) await auth.changePassword({ name, password: 'another' });
  expect(await tryAll()).toEqual([false, false]);
}

test('changed passwords are reset while authentication stays on', async () => {
  await changePasswords();
  const context = openContext();
  await etcdLogins.reset({ ...context, users: ['root', 'operator'], responding: context.reach.nodes });
  expect(await tryAll()).toEqual([true, true]);
  expect(await (await authOf(context.reach)).isOn()).toBe(true);
});

test('a restore resets passwords that Moult has never known', async () => {
  await changePasswords();
  await etcdBackup.repairLogins(openContext());
  expect(await tryAll()).toEqual([true, true]);
});

test("a restore lists and revokes an application's user, but none of Moult's own", async () => {
  const context = openContext();
  await admit(await authOf(context.reach), { name: 'shop', prefix: 'shop/', ends: {} });
  const logins = await applicationLogins.list(context);
  expect(logins).toEqual([{ id: 'shop', application: 'shop' }]);
  await applicationLogins.revoke(context, logins);
  await applicationLogins.revoke(context, logins);
  expect(await applicationLogins.list(context)).toEqual([]);
});

test('the next password of an unfinished rotation counts', async () => {
  await changePasswords();
  await operators.replace('root-password-next', 'another');
  expect(await tryAll()).toEqual([true, false]);
});
