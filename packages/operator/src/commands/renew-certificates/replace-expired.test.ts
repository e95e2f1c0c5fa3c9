// @module-tag programs
import { spawnSync } from 'node:child_process';
import type { SshPool } from '@moult/aws';
import { S3RestoreJournal } from '@moult/aws/internal';
import { consul } from '@moult/consul-probe/service';
import { etcd } from '@moult/etcd-probe/service';
import { postgres } from '@moult/postgres-probe/service';
import { requireCapability, type RotationContext, type ServiceDefinition } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { restore } from '../../testing/backup-commands.js';
import { BackupAccount } from '../../testing/backup-account.js';
import { createAccount, newest, positions, readNext } from '../../testing/recovery-setup.js';
import { description } from '../../testing/test-session.js';
import { type ClusterTarget, SshPools } from '../../provisioned/engine/open-cluster.js';
import { adviseExpiry, readExpiry } from '../../provisioned/rollout/expired-certificates.js';
import { sayCluster } from '../../provisioned/rollout/finish-creation.js';
import { recordsLocation, recordsOf, secretsOf } from '../../provisioned/session/cluster-session.js';
import { neverRenewed, readSecretsNote, writeSecretsNote } from '../../state/secrets-note.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { renewCertificates } from '../../testing/run-commands.js';

const longAgo = Date.now() - 11 * 365 * 86_400_000;

/** A cluster with the secrets that a service created eleven years ago. */
async function expiredCluster(real: ServiceDefinition, { session: base } = new BackupAccount()) {
  const provisioning = requireCapability(real, 'provisioning');
  const service = { ...base.release.service, provisioning, rotations: requireCapability(real, 'rotations') };
  const session = { ...base, release: { ...base.release, service } };
  const { nodes: secrets, operators } = secretsOf(session);
  await provisioning.ensureSecrets(secrets, description, longAgo, { operators, access: 'tokens' });
  const nodes = { now: Date.now(), failing: '', empty: [] as string[], restarted: [] as string[] };
  const pool = new SshPools().to({} as ClusterTarget);
  const open: SshPool['open'] = async (instance, deadlineMs) => {
    const ssh = await pool.open(instance, deadlineMs);
    const exec = ssh.exec.bind(ssh);
    ssh.exec = async (command, options) => {
      const ended = await exec(command, options);
      if (options.input === 'date +%s') return { ...ended, stdout: String(nodes.now / 1_000) };
      if (!String(options.input).includes('systemctl try-restart')) return ended;
      if (instance === nodes.failing) throw new Error('timeout');
      nodes.restarted.push(instance);
      if (!nodes.empty.includes(instance)) return ended;
      // The image refuses to start a member without its data.
      const input = `rm() { :; }; systemctl() { return 1; }\n${String(options.input)}`;
      return { ...ended, ended: { kind: 'exited', code: spawnSync('sh', { input }).status ?? 1 } };
    };
    return ssh;
  };
  vi.spyOn(SshPools.prototype, 'to').mockReturnValue(Object.assign(Object.create(pool) as SshPool, { open }));
  return { session, secrets, nodes, readAll: async () => secrets.read(await secrets.list()) };
}

test.each([etcd, consul, postgres])(
  'status names the command that replaces expired certificates of $name',
  async (real) => {
    const { session, nodes, readAll } = await expiredCluster(real);
    const others = async () => [...(await readAll())].filter(([, text]) => !text.includes('CERTIFICATE'));
    const before = await others();
    expect((await sayCluster(session, description)).repair?.next?.command).toBe('renew-certificates');
    await renewCertificates(session, 'renew');
    expect(nodes.restarted).toEqual(['i-1', 'i-2', 'i-3']);
    expect(await readExpiry(session)).toBeNull();
    expect(await others()).toEqual(before);
    expect(await readSecretsNote(recordsOf(session))).toEqual(neverRenewed);
  },
);

test('after a failed restart, the same command finishes with the same certificates', async () => {
  const { session, nodes, readAll } = await expiredCluster(etcd);
  nodes.failing = 'i-2';
  await expect(renewCertificates(session, 'renew')).rejects.toThrow('consul-2');
  expect((await adviseExpiry(session))?.next?.command).toBe('renew-certificates');
  const stored = await readAll();
  nodes.failing = '';
  await renewCertificates(session, 'renew');
  expect([await readAll(), await adviseExpiry(session)]).toEqual([stored, null]);
});

test('with expired certificates and lost data, the advice ends in a healthy cluster', async () => {
  const account = await createAccount(9, null, null);
  const { session, nodes } = await expiredCluster(etcd, account);
  Object.assign(account, { session });
  nodes.empty = ['i-2', 'i-3'];
  expect(await readNext(account)).toBe('renew-certificates');
  await expect(renewCertificates(session, 'renew')).rejects.toMatchObject({ next: 'npx infra-v1 status' });
  expect(await readNext(account)).toBe('restore --from-survivor');
  await restore(session, { ...newest, fromSurvivor: true });
  expect([positions(account), await readNext(account)]).toEqual([[9, 9, 9], undefined]);
}, 60_000);

test('an unfinished rotation is completed with the CA that applications already have', async () => {
  const { session, secrets, readAll } = await expiredCluster(postgres);
  const context = { description, now: Date.now() } as unknown as RotationContext;
  await postgres.rotations?.['default']?.write(secrets, { from: null, to: 'prepared' }, context);
  await writeSecretsNote(recordsOf(session), {
    edition: 0,
    stage: 'prepared',
    writing: { to: 'both-trusted' },
  });
  const announced = (await readAll()).get('renewal-new-client-ca');
  await renewCertificates(session, 'renew');
  expect((await readAll()).get('client-ca')).toBe(announced);
  expect(await readSecretsNote(recordsOf(session))).toEqual(neverRenewed);
});

test('nothing changes if only the local clock says that the certificates have expired', async () => {
  const { session, nodes, readAll } = await expiredCluster(etcd);
  const stored = await readAll();
  nodes.now = longAgo;
  await expect(renewCertificates(session, 'renew')).rejects.toThrow('Correct the clocks');
  expect([await readAll(), nodes.restarted]).toEqual([stored, []]);
});

test('an unfinished restore allows replacing expired certificates, but no rotation', async () => {
  const { session } = await expiredCluster(etcd);
  const backup = { environment: 'prod', id: '20270102-030405' };
  const entry = {
    restore: 'restore-1',
    backup,
    stage: 'finish',
    by: 'ada',
    at: new Date().toISOString(),
  } as const;
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record(entry);
  await admitSession(session, 'replace-expired');
  await renewCertificates(session, 'renew');
  for (const mode of ['renew', 'passwords'] as const)
    await expect(renewCertificates(session, mode)).rejects.toMatchObject({ reasons: ['restore-unfinished'] });
});
