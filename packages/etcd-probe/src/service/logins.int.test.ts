import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { validFrom } from '@moult/member-probe/internal/certificates';
import type { RestoreContext } from '@moult/service';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { applicationLogins } from '../access/application-logins.js';
import { admit } from '../access/issue.js';
import { demandLogin } from '../access/demand-login.js';
import { ensureClusterSecrets } from '../access/ensure-cluster-secrets.js';
import { openAuthClient, type EtcdReach } from '../access/reach.js';
import { adviseShrinking } from '../health/etcdctl.js';
import { Cluster } from '../test-support/cluster.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { etcdBackup } from './backup.js';
import { etcd } from './index.js';
import { etcdLogins } from './logins.js';
import { etcdQuota } from './quota.js';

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
  const auth = await openAuthClient(openContext().reach);
  for (const name of ['operator', 'root']) await auth.changePassword({ name, password: 'another' });
  expect(await tryAll()).toEqual([false, false]);
}

/** Runs a line in a shell that has the variables of `connect`, and returns its output. */
async function paste(line: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-etcdctl-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const addresses = cluster.members.map(({ spec }) => `${spec.address}:2379`);
  const { variables = {}, files = {} } =
    etcd.client?.settings(addresses, new Map([...secrets.kept, ...operators.kept])) ?? {};
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const env: Record<string, string | undefined> = { PATH: process.env['PATH'] };
  for (const [name, value] of Object.entries(variables))
    if (typeof value === 'string') env[name] = value;
    else if (value !== null) env[name] = value.as === 'path' ? join(folder, value.file) : files[value.file];
  return (await promisify(execFile)('sh', ['-c', line], { env })).stdout;
}

test('the advised commands shrink the database, which the user of connect may not do', async () => {
  const check = () => etcdQuota.check(openContext().reach, { 'quota-backend-bytes': 2 ** 22 });
  await paste('for at in 1 2 3; do yes | head -c 1000000 | etcdctl put large; done; etcdctl del large');
  await expect(paste('etcdctl defrag')).rejects.toThrow('permission denied');
  await expect(paste('etcdctl member remove 1')).rejects.toThrow('permission denied');
  const verdict = await check();
  const [, line = 'false'] = /connect: (.+)$/.exec(verdict.kind === 'refused' ? verdict.because : '') ?? [];
  await paste(line);
  expect(await check()).toEqual({ kind: 'fits' });

  // The owner of an adopted cluster has a login of their own, and may name only one endpoint.
  const own = `. "$MOULT_ETCD_ROOT_LOGIN"; ETCDCTL_ENDPOINTS=${cluster.member('etcd-1').url}`;
  const said = await paste(
    `${own}; etcdctl put large small; ${adviseShrinking('plain').split('run: ')[1] ?? ''}`,
  );
  expect(said.match(/compacted revision|Finished defragmenting/g)).toHaveLength(4);
});

test('changed passwords are reset while authentication stays on', async () => {
  await changePasswords();
  const context = openContext();
  await etcdLogins.reset({ ...context, users: ['root', 'operator'], responding: context.reach.nodes });
  expect(await tryAll()).toEqual([true, true]);
  expect(await (await openAuthClient(context.reach)).isOn()).toBe(true);
});

test('a restore resets passwords that Moult has never known', async () => {
  await changePasswords();
  await etcdBackup.repairLogins(openContext());
  expect(await tryAll()).toEqual([true, true]);
});

test("a restore lists and revokes an application's user, but none of Moult's own", async () => {
  const context = openContext();
  await admit(await openAuthClient(context.reach), { name: 'shop', prefix: 'shop/', ends: {} });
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
