import { done } from '@moult/rolling-upgrade';
import type { RestoreContext } from '@moult/service';
import { expect, test, vi } from 'vitest';
import * as content from '../../backup/backup-content.js';
import { restore } from '../../testing/backup-commands.js';
import { listRecords } from '../../state/records.js';
import { onAbort } from '../../messages/interrupts.js';
import * as terraform from '../rollout/apply-stack.js';
import { createStackDeployment } from '../rollout/stack-target.js';
import { secretsOf } from '../session/cluster-session.js';
import { createOnlineLoader } from '../../testing/online-loader.js';
import { LoginCluster } from '../../testing/login-cluster.js';
import { newest } from '../../testing/recovery-setup.js';
import { description } from '../../testing/test-session.js';
import { readLoginEntries, readRevokedLogins, recordLoginEvent } from './login-journal.js';
import { RestoredLogins } from './restored-logins.js';
import { admitStep } from '../../testing/run-commands.js';

/** `billing` is revoked after the backup, `shipping` is new, and `orders` is unchanged. */
async function createChangedCluster(): Promise<LoginCluster> {
  const cluster = new LoginCluster();
  await cluster.issue('billing');
  await cluster.issue('orders');
  await cluster.takeBackup();
  await cluster.end('billing');
  await cluster.issue('shipping', 'parcels');
  return cluster;
}

const settled = { valid: ['orders.2'], listed: ['orders'], advised: ['issue shipping --prefix parcels'] };

test('a revoked login stays revoked, the list agrees, and only the lost login is to be issued again', async () => {
  const cluster = await createChangedCluster();
  await cluster.restore();
  expect(await cluster.describe()).toEqual(settled);
  expect(cluster.loads.map(({ revokedLogins }) => revokedLogins)).toEqual(Array(3).fill(['billing.1']));
  await cluster.restore();
  expect(await cluster.describe()).toEqual({ ...settled, advised: [] });
});

test('a login stays revoked although its application was issued again', async () => {
  const cluster = await createChangedCluster();
  await cluster.issue('billing');
  await cluster.restore();
  const advised = ['issue billing --prefix billing', ...settled.advised];
  expect(await cluster.describe()).toEqual({ ...settled, advised });
});

test('a login that a reissue has revoked stays revoked, and the previous one is kept', async () => {
  const cluster = new LoginCluster();
  await cluster.issue('shop');
  await cluster.issue('shop');
  await cluster.takeBackup();
  await cluster.issue('shop');
  await cluster.restore();
  expect(await cluster.describe()).toEqual({
    valid: ['shop.2'],
    listed: ['shop'],
    advised: ['issue shop --prefix shop'],
  });
});

test('a login that a restore has removed can be revoked, although the service no longer knows it', async () => {
  const cluster = new LoginCluster();
  await cluster.takeBackup();
  await cluster.issue('shop');
  const newer = cluster.logins;
  await cluster.restore();
  Object.assign(cluster.access, {
    end: () => Promise.resolve({ kind: 'refused', because: 'It is unknown.' }),
  });
  await cluster.end('shop');
  await expect(cluster.end('shop')).rejects.toThrow('It is unknown.');
  cluster.backedUp = newer;
  await cluster.restore();
  expect(cluster.logins).toEqual([]);
});

test('a revocation covers a login that only a newer backup has', async () => {
  const cluster = new LoginCluster();
  await cluster.issue('shop');
  await cluster.takeBackup();
  await cluster.issue('shop');
  const newer = cluster.logins;
  await cluster.restore();
  await cluster.end('shop');
  await cluster.issue('shop');
  cluster.backedUp = newer;
  await cluster.restore();
  expect(cluster.logins).toEqual([]);
});

test('undoing a restore brings back the login that it removed, with its grant', async () => {
  const cluster = await createChangedCluster();
  const before = cluster.logins;
  await cluster.restore();
  cluster.backedUp = before;
  await cluster.restore();
  expect(await cluster.describe()).toEqual({
    valid: ['orders.2', 'shipping.3'],
    listed: ['orders', 'shipping'],
    advised: [],
  });
});

test('revocations outlast the deletion of all data and secrets, and other logins are kept', async () => {
  const cluster = await createChangedCluster();
  for (const name of cluster.parameters.keys()) if (!name.includes('/key-')) cluster.parameters.delete(name);
  cluster.parameters.set('/moult/prod/consul/ca', { Value: 'new', LastModifiedDate: cluster.now });
  expect(listRecords('onDestroy', 'kept')).toContain('logins.json');
  await cluster.restore();
  expect(await cluster.describe()).toEqual({ ...settled, advised: ['issue shipping'] });
});

test('a login that an older Moult has revoked is recognised by its missing grant', async () => {
  const cluster = new LoginCluster();
  for (const name of ['billing', 'orders']) await cluster.issueUnrecorded(name);
  await cluster.takeBackup();
  await cluster.access.end(secretsOf(cluster.session) as never, 'billing');
  await cluster.issueUnrecorded('shipping');
  await cluster.restore();
  expect(await cluster.describe()).toEqual({ ...settled, advised: ['issue shipping --prefix shipping'] });
  expect(await readRevokedLogins(cluster.session, 'prod')).toEqual(['billing.1']);
});

test("a copy keeps its source's logins, apart from those that the source has revoked", async () => {
  const cluster = new LoginCluster();
  await cluster.issue('own');
  const { session, speaking, now } = cluster;
  const live = { ...session, config: { ...session.config, environment: 'live' } };
  await recordLoginEvent(live, { kind: 'revoked', application: 'billing', logins: ['billing.1'] });
  cluster.logins = ['billing', 'orders'].map((application) => ({
    id: `${application}.1`,
    application,
    grant: 'db',
  }));
  const source = { restore: 'a', environment: 'live', at: now.toISOString(), saved: new Map() };
  const logins = RestoredLogins.open(speaking, source);
  await logins?.revoke(secretsOf(session) as never);
  await logins?.settleGrants(secretsOf(session) as never);
  expect(await cluster.describe()).toEqual({
    valid: ['orders.1'],
    listed: ['orders'],
    advised: ['issue own --prefix own'],
  });
});

test('a survivor that missed a revocation does not undo it', async () => {
  const cluster = await createChangedCluster();
  for (const node of ['consul-2', 'consul-3']) cluster.loseData(node);
  await cluster.restore({ fromSurvivor: true });
  expect(await cluster.describe()).toEqual(settled);
});

test('a restore that is killed after it has changed the grants still names the lost login', async () => {
  const cluster = await createChangedCluster();
  const stopping = new AbortController();
  const say = (line: string): void => {
    if (!line.includes('Issue it again')) return;
    stopping.abort();
    stopping.signal.throwIfAborted();
  };
  await expect(
    restore({ ...cluster.session, say, interrupts: onAbort(stopping.signal) }, newest),
  ).rejects.toThrow('stopped at a safe point');
  await cluster.restore();
  expect(await cluster.describe()).toEqual(settled);
});

test.each([
  ['as soon as Moult can log in', {}, ['logins', 'revoke', 'settings']],
  [
    'as soon as clients are admitted',
    { admission: { closeScript: '', open: () => Promise.resolve() } },
    ['revoke', 'logins', 'settings'],
  ],
  ['once its followers can acknowledge that', { clonesLeader: true }, ['logins', 'settings', 'revoke']],
])('a service revokes logins %s', async (_, traits, order) => {
  const cluster = await createChangedCluster();
  Object.assign('clonesLeader' in traits ? cluster.backup.loader : cluster.backup, traits);
  using _settings = vi.spyOn(content, 'undoRunSettings').mockImplementation(() => {
    cluster.steps.push('settings');
    return Promise.resolve(done());
  });
  await cluster.restore();
  expect(cluster.steps.filter((step) => order.includes(step))).toEqual(order);
});

test('an online loader learns which logins to leave out', async () => {
  const cluster = await createChangedCluster();
  const load = vi.fn<(context: RestoreContext) => Promise<void>>(() => Promise.resolve());
  Object.assign(cluster.backup, { loader: createOnlineLoader(load) });
  await cluster.restore();
  expect(load.mock.lastCall?.[0].revokedLogins).toEqual(['billing.1']);
});

test("without authentication, a restore only adds the backup's grants", async () => {
  const cluster = await createChangedCluster();
  cluster.access.isAsked = () => Promise.resolve(false);
  await cluster.restore();
  expect(await cluster.describe()).toMatchObject({ listed: ['billing', 'orders', 'shipping'], advised: [] });
});

test('a rollback to unconverted data keeps revocations too, even if the final check fails', async () => {
  const cluster = await createChangedCluster();
  using _plan = vi.spyOn(terraform, 'planStack').mockRejectedValue(new Error('Terraform failed'));
  cluster.logins = cluster.backedUp;
  const plan = { intent: 'rollback', hash: 'a', moves: [], conversion: { way: 'back' } };
  const checked = createStackDeployment(admitStep(cluster.speaking), { description }).recheck(plan as never);
  await expect(checked).rejects.toThrow('Terraform failed');
  expect(await cluster.describe()).toEqual(settled);
});

test('a login with the name of a revoked one counts as valid once it is issued again', async () => {
  const { session } = new LoginCluster();
  await recordLoginEvent(session, { kind: 'revoked', application: 'shop', logins: ['shop'] });
  await recordLoginEvent(session, { kind: 'issued', application: 'shop', login: 'shop' });
  expect(await readRevokedLogins(session, 'prod')).toEqual([]);
});

test('commands that run at once all keep their entries', async () => {
  const { session } = new LoginCluster();
  const names = ['a', 'b', 'c', 'd'];
  await Promise.all(
    names.map((login) => recordLoginEvent(session, { kind: 'issued', application: login, login })),
  );
  expect((await readLoginEntries(session)).map(({ application }) => application).toSorted()).toEqual(names);
});
