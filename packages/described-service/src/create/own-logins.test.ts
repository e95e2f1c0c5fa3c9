import { type AccessWanted, type ApplicationLogins, requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import { described } from '../test-support/ledger.js';
import { creationWithLogins, LoginCluster, type NodeKind } from '../test-support/login-cluster.js';

const refresh = { command: 'build', args: '--refresh' };

function request(cluster: LoginCluster, name: string, wanted: Partial<AccessWanted> = {}) {
  return cluster.access.issue(cluster.context, { name, prefix: null, days: 90, ...wanted });
}

async function issue(cluster: LoginCluster, name: string, wanted: Partial<AccessWanted> = {}) {
  const issued = await request(cluster, name, wanted);
  if (issued.kind === 'refused') throw new Error(issued.because);
  return issued;
}

const end = (cluster: LoginCluster, name: string) => cluster.access.end(cluster.context, name);

async function listGrants({ access, context }: LoginCluster): Promise<readonly string[]> {
  return (await access.list(context.operators)).map(({ name, may }) => `${name}: ${may}`);
}

test("each issue creates another user, which never has the application's name", async () => {
  const cluster = new LoginCluster('founding');
  const [first, second] = [await issue(cluster, 'admin'), await issue(cluster, 'admin')];
  expect([...cluster.users]).toEqual(['admin', 'app', first.login, second.login]);
  expect(first).toMatchObject({ files: { user: first.login }, addresses: ['10.0.0.0:7000'], steps: [] });
  expect(second.files['password']).not.toBe(first.files['password']);
  expect(second.steps).toMatchObject([{ next: { args: 'end admin --earlier' } }]);
});

test('the password reaches the script only on its standard input', async () => {
  const cluster = new LoginCluster('founding');
  const { password = '' } = (await issue(cluster, 'orders')).files;
  const [input, command] = cluster.events[0]?.split(' | ') ?? [];
  expect(input).toBe(`printf %s '${password}'`);
  expect(command).toContain("'MOULT_PREFIX=orders/'");
  expect(command).not.toContain(password);
});

test('an application keeps its permissions until others are requested', async () => {
  const cluster = new LoginCluster('founding');
  await issue(cluster, 'orders', { prefix: 'shop/' });
  await issue(cluster, 'orders', { defaultPrefix: 'other/' });
  await issue(cluster, 'audit', { lostGrant: '{"policy":"read all"}' });
  await issue(cluster, 'trial', { defaultPrefix: 'keys-' });
  expect(await listGrants(cluster)).toEqual([
    'orders: use shop/',
    'audit: do what its policy allows',
    'trial: use keys-',
  ]);
  expect((await issue(cluster, 'shop')).cautions).toEqual([expect.stringContaining('shop/ of orders')]);
});

test.each<[string, Partial<AccessWanted>, string]>([
  ['orders', { prefix: 'bad' }, 'The prefix is bad.'],
  ['orders', { daysSaid: true }, '--days'],
  ['orders', { policy: 'x'.repeat(4_000) }, '4000 bytes'],
  ['shared', {}, 'Choose another'],
])('a refused request of %s leaves no grant (%#)', async (name, wanted, reason) => {
  const cluster = new LoginCluster('founding');
  await expect(issue(cluster, name, wanted)).rejects.toThrow(reason);
  expect([await listGrants(cluster), cluster.users.size]).toEqual([[], 2]);
});

test('a revocation is recorded first, and removes only the logins of its application', async () => {
  const cluster = new LoginCluster('founding');
  cluster.users.add('orders-20240101');
  const [first, second] = [await issue(cluster, 'orders'), await issue(cluster, 'orders')];
  const other = await issue(cluster, 'orders-api');
  cluster.events.length = 0;
  expect(await end(cluster, 'orders')).toEqual({ kind: 'ended', steps: [] });
  expect(cluster.events[1]).toBe(`recorded ${[first.login, second.login].join()}`);
  expect([...cluster.users]).toEqual(['admin', 'app', 'orders-20240101', other.login]);
  expect(await listGrants(cluster)).toEqual(['orders-api: use orders-api/']);
  expect(await end(cluster, 'orders')).toMatchObject({ kind: 'refused' });
});

test('a login is revoked through any node that works, and keeps its grant if none does', async () => {
  const cluster = new LoginCluster('founding');
  await issue(cluster, 'orders');
  cluster.nodes = ['unreachable', 'failing'];
  await expect(end(cluster, 'orders')).rejects.toThrow('create.applications.list failed on every node');
  expect(await listGrants(cluster)).toHaveLength(1);
  cluster.nodes = ['unreachable', 'failing', 'outdated', 'refreshed'];
  await end(cluster, 'orders');
  expect(cluster.users.size).toBe(2);
});

test("a script's failure is reported without the password", async () => {
  const failure = await issue(new LoginCluster('failing'), 'orders').catch(String);
  expect(failure).toContain('(redacted)');
  expect(failure).not.toMatch(/[0-9a-f]{32}/);
});

test('the shared login is issued, with the advice to refresh, while one node has an older image', async () => {
  const cluster = new LoginCluster('refreshed', 'outdated', 'unreachable');
  expect(await issue(cluster, 'orders', { defaultPrefix: 'keys-' })).toMatchObject({
    files: { user: 'app', password: 'shared-secret' },
    steps: [{ next: refresh }],
  });
  for (const limit of [{ prefix: 'orders/' }, { policy: 'read all' }])
    expect(await request(cluster, 'orders', limit)).toMatchObject({ kind: 'refused', next: refresh });
});

test('an unreachable node makes no application get the shared login, or one that the node may reject', async () => {
  const cluster = new LoginCluster('refreshed', 'unreachable');
  await expect(issue(cluster, 'orders')).rejects.toThrow('1 (SSH timed out)');
  cluster.nodes = ['refreshed', 'refreshed'];
  await issue(cluster, 'orders');
  cluster.nodes = ['refreshed', 'unreachable'];
  expect(await issue(cluster, 'billing')).toHaveProperty('login');
  expect(await issue(new LoginCluster('founding', 'unreachable'), 'orders')).toHaveProperty('login');
});

test('the shared login works until it is ended, which waits for every node', async () => {
  const cluster = new LoginCluster('refreshed', 'outdated');
  for (const name of ['orders', 'billing']) await issue(cluster, name);
  expect(await end(cluster, 'shared')).toMatchObject({ kind: 'refused', next: refresh });
  cluster.nodes = ['refreshed', 'refreshed'];
  await cluster.access.enable(cluster.context, 'if-wanted');
  expect((await issue(cluster, 'orders')).steps).toMatchObject([{ next: { args: 'end shared' } }]);
  expect(await end(cluster, 'billing')).toMatchObject({ kind: 'refused' });
  expect([cluster.users.has('app'), ...cluster.secrets.values()]).toEqual([true, 'shared-secret']);

  expect(await end(cluster, 'shared')).toMatchObject({ steps: [{ next: { args: 'issue billing' } }] });
  expect(cluster.users.has('app')).toBe(false);
  expect(cluster.secrets.get('secret-app-password')).toMatch(/^ended-[0-9a-f]{32}$/);
  expect(await listGrants(cluster)).toEqual(['orders: use orders/']);
});

test.each([
  ['an application has no other', 'refreshed', /no other login: billing/],
  ['a node is unreachable', 'unreachable', /are unreachable/],
] as const)('the shared login is ended only with consent while %s', async (_, second, risk) => {
  const cluster = new LoginCluster('refreshed', 'outdated');
  if (second === 'refreshed') await issue(cluster, 'billing');
  cluster.nodes = ['refreshed', second];
  const requireConfirmation = (question: string) => Promise.reject(new Error(question));
  await expect(cluster.access.end({ ...cluster.context, requireConfirmation }, 'shared')).rejects.toThrow(
    risk,
  );
  expect([cluster.users.has('app'), ...cluster.secrets.values()]).toEqual([true, 'shared-secret']);
});

test('a new cluster never hands out the shared login, even after it has lost its markers', async () => {
  const cluster = new LoginCluster('founding', 'outdated');
  const readVariables = () => cluster.service.client?.settings(['a'], cluster.secrets).variables;
  expect(await request(cluster, 'orders')).toMatchObject({ kind: 'refused', next: refresh });
  expect(readVariables()).toHaveProperty('MOULT_PASSWORD');
  await cluster.access.enable(cluster.context, 'if-wanted');
  cluster.nodes = ['outdated'];
  expect(await request(cluster, 'orders')).toMatchObject({ kind: 'refused', next: refresh });
  expect(readVariables()).toEqual({ MOULT_ADDRESSES: 'a' });
});

test('a restore sees no logins on older images, but does not take unreachable nodes for those', async () => {
  const list = (...nodes: readonly NodeKind[]) => {
    const { access, context } = new LoginCluster(...nodes);
    return (access.logins as ApplicationLogins).list(context);
  };
  expect(await list('outdated')).toEqual([]);
  await expect(list('outdated', 'unreachable')).rejects.toThrow('SSH timed out');
});

test.each([false, true])(
  'a restore brings back the shared login only if it was not ended: %s',
  async (isEnded) => {
    const cluster = new LoginCluster('refreshed');
    const backup = requireCapability(cluster.service, 'backup');
    await issue(cluster, 'orders');
    const context = { ...cluster.context, saved: await backup.secrets(cluster.context) };
    expect([...context.saved.keys()]).toEqual(['secret-app-password', 'login-orders']);
    if (isEnded) await end(cluster, 'shared');
    cluster.users.add('app');
    await backup.restoreSecrets?.(context as never);
    await backup.repairLogins(context as never);
    expect([...cluster.secrets.values()]).toEqual([expect.stringMatching(isEnded ? /^ended-/ : /^shared/)]);
    expect(cluster.users.has('app')).toBe(!isEnded);
  },
);

test.each([
  [{ ports: { peers: [7001] } }, 'needs a port'],
  [{ secrets: ['APP_PASSWORD', 'LEDGER_TOKEN'], login: { password: 'LEDGER_TOKEN' } }, 'that calls use'],
  [{ applications: { ...creationWithLogins.applications, defaultPrefix: '{name}-' } }, 'a separator'],
  [{ applications: { ...creationWithLogins.applications, may: 'read' } }, 'must contain {prefix}'],
])('a description with applications is refused with %j', (changes, message) => {
  expect(() => described({ create: { ...creationWithLogins, ...changes } })).toThrow(message);
});
