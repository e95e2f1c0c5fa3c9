import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { admitSession } from '../provisioned/session/admit-session.js';
import { FailingAccount } from '../testing/failing-account.js';
import { newest, nodes, positions, readNext, takeBackup } from '../testing/recovery-setup.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';
import { description } from '../testing/test-session.js';
import { emptyObservation } from '../rollout/members.js';
import { backupsOf } from './stored-backups.js';
import { planReplicaRecovery } from './survivor-replicas.js';

/** A cluster whose nodes hold the parts 1, 2 and 3. */
function createAccount(sets: readonly (readonly string[])[] = [nodes]) {
  const account = new FailingAccount();
  Object.assign(account.session.release.service.backup ?? {}, {
    listReplicaSets: () => sets,
    admission: { closeScript: '#verify', open: () => Promise.resolve(account.onStep('open')) },
  });
  for (const [at, node] of nodes.entries())
    account.contents.set(node, { history: 'original', position: at + 1 });
  return account;
}

const recover = ({ session }: FailingAccount, id?: string) =>
  restore(session, { ...newest, id, fromSurvivor: true });

test('every node is flushed, and gets its own snapshot back', async () => {
  const account = createAccount();
  await takeBackup(account);
  expect(account.steps.slice(0, 4)).toEqual([...nodes.map((node) => `flush ${node}`), 'snapshot']);
  for (const node of nodes) account.loseData(node);
  await restore(account.session, newest);
  expect(positions(account)).toEqual([1, 2, 3]);
  expect(account.steps.slice(-3)).toEqual(['verify i-3', 'start i-3', 'logins']);
});

test('no backup is taken while a member is down', async () => {
  const account = createAccount();
  account.shutDown('consul-3', 'stopped');
  await expect(takeBackup(account)).rejects.toThrow('needs every member healthy');
});

test('a backup of another node count is refused before any change', async () => {
  const account = createAccount();
  await takeBackup(account);
  const store = backupsOf(account.session);
  for (const one of (await store.list()).complete) {
    const larger = { ...one, id: '29990101-000000', volumes: { ...one.volumes, 'consul-4': 'snap-1' } };
    await store.write(larger, await store.read(one));
  }
  account.steps.length = 0;
  await expect(restore(account.session, newest)).rejects.toThrow('The backup is of 4 nodes');
  expect(account.steps).toEqual([]);
});

test('a backup of a ring that has grown differently is refused before any change', async () => {
  const account = createAccount();
  await takeBackup(account);
  Object.assign(account.session.release.service.backup ?? {}, {
    initialSize: { read: () => Promise.resolve(2) },
  });
  account.steps.length = 0;
  const confirm = () => Promise.reject(new Error('it has asked for confirmation'));
  await expect(restore(account.session, { ...newest, confirm })).rejects.toThrow('created with 3 nodes');
  expect(account.steps).toEqual([]);
});

test('a recovery uses the replica sets of the grown ring', async () => {
  const account = createAccount();
  Object.assign(account.session.release.service.backup ?? {}, {
    initialSize: { read: () => Promise.resolve(2) },
    listReplicaSets: (_: unknown, initialSize?: number) => [nodes.slice(0, initialSize)],
  });
  for (const node of nodes.slice(0, 2)) account.loseData(node);
  await expect(recover(account)).rejects.toThrow('lost all its replicas');
});

test('a recovery leaves the survivor its data, after a snapshot of every volume', async () => {
  const account = createAccount();
  for (const node of nodes.slice(0, 2)) account.loseData(node);
  expect(await readNext(account)).toBe('restore --from-survivor');
  await expect(recover(account, 'consul-3')).rejects.toThrow('name no node');
  await recover(account);
  const changes = account.steps.filter((step) => /^(load|snapshot)/.test(step));
  expect(changes).toEqual(['snapshot', 'snapshot', 'snapshot', 'load i-1', 'load i-2']);
  expect(positions(account)).toEqual([3, 3, 3]);
  await expect(admitSession(account.session, 'replace')).resolves.toBeDefined();
});

test('a survivor that loses its data during the recovery loads its own snapshot', async () => {
  const account = createAccount();
  for (const node of nodes.slice(0, 2)) account.loseData(node);
  account.onStep = (step) => step !== 'load i-1';
  await expect(recover(account)).rejects.toThrow('A script failed');
  account.loseData('consul-3');
  account.findMachine('consul-3').isMounted = true;
  account.onStep = () => true;
  await recover(account);
  expect(positions(account)).toEqual([3, 3, 3]);
});

test('lost neighbours are recovered, although they share no replica set', async () => {
  const account = createAccount([['consul-2']]);
  for (const node of ['consul-1', 'consul-3']) account.loseData(node);
  await recover(account);
});

test('a recovery is refused while a rebuild loses nothing', async () => {
  const account = createAccount();
  account.loseData('consul-1');
  await expect(recover(account)).rejects.toThrow('would lose no write');
});

test('a recovery that is refused while a member is still starting does not advise deleting volumes', () => {
  const { session } = createAccount();
  const problems = [{ kind: 'catching-up', message: 'kv is still starting' }] as const;
  const members = nodes.map((node) => ({
    node,
    at: 0,
    answer: { kind: 'silent', because: 'refused', problems } as const,
  }));
  const volumes = description.nodes.map(
    ({ volumeId: id, zone }) => ({ id, zone, attachment: { kind: 'free' }, history: 'initialised' }) as const,
  );
  const cloud = { instances: [], volumes, snapshots: [], credentialsEnd: 'never' } as const;
  const seen = { at: 0, cloud, guests: [], service: { ...emptyObservation, members } };
  expect(() => planReplicaRecovery(session, { stack: description, seen }, null, undefined)).toThrow(
    /^Moult cannot tell yet .* still starting: consul-1, consul-2, consul-3\.$/,
  );
});

test('only a backup helps if one part has lost all its replicas, although most nodes are healthy', async () => {
  const account = createAccount([['consul-1'], nodes]);
  account.loseData('consul-1');
  expect(await readNext(account)).toBe('backup list');
  await expect(recover(account)).rejects.toThrow('lost all its replicas');
});

test('a recovery that is abandoned before its nodes are filled blocks other changes', async () => {
  const account = createAccount();
  for (const node of nodes.slice(0, 2)) account.loseData(node);
  account.onStep = (step) => {
    if (step === 'open') throw CommandFailed.of('restore-unfinished', 3, 'the repair fails');
  };
  await expect(recover(account)).rejects.toThrow('the repair fails');
  await abandonRestore(account.session);
  await expect(admitSession(account.session, 'replace')).rejects.toThrow('abandoned');
  account.onStep = () => true;
  await recover(account);
});
