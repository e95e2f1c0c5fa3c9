import { GetObjectCommand } from '@aws-sdk/client-s3';
import { readObjectText } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { type ClusterSession, recordsLocation } from '../../provisioned/session/cluster-session.js';
import { type ApplicationAccess, type PasswordRotation, requireCapability } from '@moult/service';
import { BackupAccount } from '../../testing/backup-account.js';
import { recordHaltedRun } from '../../testing/stopped-run.js';
import { replace } from '../../provisioned/rollout/replace.js';
import { sayCluster } from '../../provisioned/rollout/finish-creation.js';
import { account, testSession, description } from '../../testing/test-session.js';
import { neverInterrupted } from '../../messages/interrupts.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { upgrade } from '../../provisioned/rollout/operate.js';
import { renewCertificates } from '../../testing/run-commands.js';

type Renew = NonNullable<ApplicationAccess['renewPasswords']>;

function sessionWith(renewPasswords?: Renew): {
  readonly session: ClusterSession;
  readonly said: readonly string[];
} {
  const { session, said } = testSession(account({}));
  const access = (renewPasswords === undefined ? {} : { renewPasswords }) as ApplicationAccess;
  const release = { ...session.release, service: { ...session.release.service, access } };
  return { session: { ...session, release, interrupts: neverInterrupted() }, said };
}

// Safety rule: passwords are rotated under the lease, because a run in progress still authenticates with the old ones.
test("passwords are rotated under the cluster's lease, and their location is printed", async () => {
  const held: string[] = [];
  const { session, said } = sessionWith(async (place) => {
    const { bucket: Bucket, prefix } = recordsLocation(session);
    const lease = await session.clients.s3.send(new GetObjectCommand({ Bucket, Key: `${prefix}lease.json` }));
    held.push(`${place.description.cluster}: ${(await readObjectText(lease, 'lease')) ?? ''}`);
    return { kind: 'renewed', users: ['operator', 'root'] };
  });
  await renewCertificates(session, 'passwords');
  expect(held).toEqual([expect.stringMatching(new RegExp(`^${description.cluster}: .*"ada"`))]);
  expect(said[0]).toBe(
    'done: new passwords of operator and root are in use, and stored in SSM below /moult/prod/consul-access/',
  );
});

test('a refusal names the next command, and a service without such passwords is refused', async () => {
  const refused: Renew = () =>
    Promise.resolve({ kind: 'refused', because: 'No login.', next: { command: 'access', args: 'enable' } });
  await expect(renewCertificates(sessionWith(refused).session, 'passwords')).rejects.toMatchObject({
    message: 'No login.',
    next: 'npx infra-v1 access enable',
  });
  await expect(renewCertificates(sessionWith().session, 'passwords')).rejects.toThrow(
    'consul of infra-v1 has no passwords that this command rotates.',
  );
});

/** A cluster whose service records the new password of each attempt. */
function createRotating(more: Pick<PasswordRotation, 'check'> = {}) {
  const cloud = new BackupAccount();
  const members = { attempts: [] as string[], isFailing: false };
  const change: PasswordRotation['change'] = ({ next }) => {
    members.attempts.push(next('password'));
    return members.isFailing ? Promise.reject(new Error('no primary')) : Promise.resolve();
  };
  const { release } = cloud.session;
  const provisioning = {
    ...requireCapability(release.service, 'provisioning'),
    passwords: { names: ['password'], change, ...more },
  };
  const session = {
    ...cloud.session,
    release: { ...release, service: { ...release.service, provisioning } },
  };
  const readStatus = async () => JSON.stringify(await sayCluster(session, description));
  return { session, cloud, members, readStatus, rotate: () => renewCertificates(session, 'passwords') };
}

test('an interrupted rotation resumes with the same passwords, even if a node is lost meanwhile', async () => {
  const { cloud, members, readStatus, rotate } = createRotating();
  members.isFailing = true;
  await expect(rotate()).rejects.toMatchObject({
    exitCode: 3,
    next: 'npx infra-v1 renew-certificates --passwords',
  });
  expect(await readStatus()).toContain('--passwords');
  members.isFailing = false;
  cloud.running = 2;
  await rotate();
  cloud.running = 3;
  expect(await readStatus()).not.toContain('--passwords');
  await rotate();
  expect(members.attempts.map((one) => one === members.attempts[0])).toEqual([true, true, false]);
});

test('no rotation begins while a node is down, or if the service objects', async () => {
  const { cloud, members, rotate } = createRotating({ check: () => Promise.reject(new Error('kept data')) });
  await expect(rotate()).rejects.toThrow('kept data');
  cloud.running = 2;
  await expect(rotate()).rejects.toMatchObject({ exitCode: 4, reasons: ['member-unhealthy'] });
  expect([
    members.attempts,
    [...cloud.parameters.keys()].filter((name) => name.includes('password')),
  ]).toEqual([[], []]);
});

test('an unfinished rotation blocks every run except the repair of a lost instance', async () => {
  const { session, cloud, members, rotate } = createRotating();
  const refusal = { reasons: ['renewal-under-way'] };
  await admitSession(session, 'upgrade');
  members.isFailing = true;
  await expect(rotate()).rejects.toThrow('no primary');
  await expect(
    replace(session, { nodes: ['consul-1'], rebuild: false }, () => Promise.resolve(false)),
  ).rejects.toMatchObject(refusal);
  cloud.running = 1;
  await expect(upgrade(session)).rejects.toMatchObject(refusal);
  await admitSession(session, 'replace');
});

test('a stopped run blocks a new rotation', async () => {
  const { session, rotate } = createRotating();
  await recordHaltedRun(session);
  await expect(rotate()).rejects.toMatchObject({ reasons: ['under-way'] });
});
