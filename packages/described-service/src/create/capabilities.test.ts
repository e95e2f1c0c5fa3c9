import { X509Certificate } from 'node:crypto';
import { requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import { rulesOf } from '../rules.js';
import { describedService } from '../service.js';
import { described, ledger, LedgerCluster, nodes, token } from '../test-support/ledger.js';

const layout = {
  environment: 'dev',
  cluster: 'books',
  nodes: nodes.map((name, at) => ({ name, zone: 'a', serviceAddress: `10.0.0.${String(at + 1)}` })),
};

const minimal = {
  defaultVersion: '1.9.2',
  versions: { '1.9.2': { url: 'https://example.com/ledger.tgz', sha256: 'a'.repeat(64) } },
  install: 'true',
  start: 'exec ledgerd',
  ports: { peers: [7001], clients: [7000] },
  secrets: ['LEDGER_TOKEN'],
};
const complete = {
  certificates: true,
  login: { user: 'app', password: 'LEDGER_TOKEN' },
  rejoin: { needs: 'all' },
  backup: { method: 'volume', secrets: ['LEDGER_TOKEN'] },
};

const serviceWith = (changes: object = {}) =>
  describedService(described({ create: { ...minimal, ...changes } }));

test('a description says whether all its nodes vote', () => {
  expect(serviceWith().provisioning?.allNodesVote).toBeUndefined();
  expect(serviceWith({ allNodesVote: true }).provisioning?.allNodesVote).toBe(true);
});

function createStore(values = new Map<string, string>()) {
  return {
    values,
    path: '/moult/dev/books',
    list: () => Promise.resolve([...values.keys()].sort()),
    read: (names: readonly string[]) =>
      Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    replace: (name: string, value: string) => Promise.resolve(void values.set(name, value)),
    ensure(name: string, make: () => string) {
      values.set(name, values.get(name) ?? make());
      return Promise.resolve('created' as const);
    },
    delete: () => Promise.reject(new Error('nothing is deleted')),
    deleteAll: () => Promise.reject(new Error('nothing is deleted')),
  };
}

const ensureSecrets = (store: ReturnType<typeof createStore>, changes: object) =>
  requireCapability(serviceWith(changes), 'provisioning').ensureSecrets(store, layout, Date.now());

/** The ledger's members as those of a created cluster, whose commands all print `stdout`. */
async function connectCreated(cluster: LedgerCluster, stdout = '') {
  const { adopted: _, ...connection } = await cluster.connect();
  return {
    ...connection,
    serviceAddresses: new Map(layout.nodes.map(({ name, serviceAddress }) => [name, serviceAddress])),
    secrets: () => Promise.resolve(new Map([['secret-ledger-token', token]])),
    run: (node: string, script: { text: string }) => {
      cluster.requests.push(`${node} ${script.text}`);
      return Promise.resolve({ code: 0, stdout, stderr: '' });
    },
  };
}

test.each([
  ['backup', 'create.backup'],
  ['rebuild', 'create.rejoin'],
  ['rotations', 'create.certificates'],
] as const)('without its key, %s is refused with the reason, and the plan warns', (capability, key) => {
  expect(() => requireCapability(serviceWith(), capability)).toThrow(key);
  expect(serviceWith().provisioning?.warnings).toHaveLength(3);
  expect(serviceWith(complete)).toHaveProperty(capability);
  expect(serviceWith(complete).provisioning?.warnings).toEqual([]);
});

test('the plan warns of a secret that calls use, but that is not generated', () => {
  expect(serviceWith({ secrets: ['LEDGER_TOKN'] }).provisioning?.warnings?.[0]).toMatch(
    /without \{secret\.LEDGER_TOKEN\}.*create\.secrets/,
  );
});

test('secrets are generated once, and one that the description gains is added', async () => {
  const store = createStore();
  await ensureSecrets(store, complete);
  const first = new Map(store.values);
  expect(first.get('secret-ledger-token')).toMatch(/^[0-9a-f]{32}$/);
  expect(new X509Certificate(first.get(`server-${nodes[1]}`) ?? '').checkIP('10.0.0.2')).toBe('10.0.0.2');
  await ensureSecrets(store, { ...complete, secrets: ['LEDGER_TOKEN', 'SALT'] });
  expect(
    [...store.values].filter(([name, value]) => first.get(name) !== value).map(([name]) => name),
  ).toEqual(['generated', 'secret-salt']);
});

test.each(['secret-ledger-token', 'ca', `server-${nodes[2]}`])(
  'the lost secret %s is not generated again',
  async (name) => {
    const store = createStore();
    await ensureSecrets(store, complete);
    store.values.delete(name);
    await expect(ensureSecrets(store, complete)).rejects.toMatchObject({ reasons: ['secret-missing'] });
    expect(store.values.has(name)).toBe(false);
  },
);

test('two CAs of one service have different names, so that a bundle keeps both', async () => {
  const stores = [createStore(), createStore()];
  for (const store of stores) await ensureSecrets(store, complete);
  expect(new Set(stores.map(({ values }) => new X509Certificate(values.get('ca') ?? '').subject)).size).toBe(
    2,
  );
});

test('a backup keeps the secrets that the data depends on, and a restore stores them', async () => {
  const backup = requireCapability(serviceWith({ ...complete, secrets: ['LEDGER_TOKEN', 'SALT'] }), 'backup');
  const [old, next] = ['old', 'new'].map((value) =>
    createStore(new Map(['secret-ledger-token', 'secret-salt'].map((name) => [name, value]))),
  );
  const saved = await backup.secrets({ secrets: old, operators: old } as never);
  await backup.restoreSecrets?.({ secrets: next, saved } as never);
  expect(Object.fromEntries(next?.values ?? [])).toEqual({
    'secret-ledger-token': 'old',
    'secret-salt': 'new',
  });
});

test.each([
  ['', true],
  [`create.initialize failed with exit code 1; last output: ${token}`, false],
])('a created member is healthy only if its first start is complete: %j', async (unfinished, healthy) => {
  await using cluster = new LedgerCluster();
  const loaded = described({ create: minimal });
  const connection = await connectCreated(cluster, unfinished);
  const driver = describedService(loaded).driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const [member] = (await driver.look([nodes[0]])).members;
  expect(member?.answer).toMatchObject({ kind: 'answered', healthy, leader: nodes[0], voters: nodes });
  expect(JSON.stringify(member)).not.toContain('s3cret');
});

test('a rebuild first asks a healthy member to remove the node', async () => {
  await using cluster = new LedgerCluster();
  const connection = { ...(await connectCreated(cluster)), nodes: [nodes[1]] };
  const rebuild = requireCapability(serviceWith(complete), 'rebuild');
  await rebuild.remove({ connection, node: layout.nodes[0] } as never);
  expect(cluster.requests).toEqual([
    expect.stringMatching(/^ip-10-0-0-2 .*'ledger'.*'rejoin.remove' '10.0.0.1'$/s),
  ]);
  expect(rebuild).toMatchObject({ clear: ['ledger'], create: ['founded', 'rejoin'] });
});

test.each([
  [{ defaultVersion: '2.0.0' }, 'create.defaultVersion: needs an entry'],
  [{ https: true }, 'create.https: needs certificates'],
  [{ login: { password: 'OTHER' } }, 'OTHER is not listed under create.secrets'],
  [{ secrets: ['A', 'A'] }, 'lists a name twice'],
  [{ install: '{file:install.sh}' }, 'needs a space'],
  [{ secrets: ['lower'] }, 'must be a name such as ADMIN_PASSWORD'],
  [{ secrets: 'ABCDEFGHI'.split('') }, 'at most 8 names'],
  [{ versions: { '1.9.2': { sha256: 'a'.repeat(64) } } }, 'exactly one of url, package and maven'],
  [{ versions: { '1.9.2': { url: 'https://example.com/a' } } }, 'sha256: is missing'],
  [{ versions: { '1.9.2': { maven: '# jars\nledger.jar', sha256: 'a'.repeat(64) } } }, 'line 2 must be'],
  [
    { download: { url: 'https://example.com/{version}', checksums: 'https://example.com/{v}' } },
    '{v} is not a valid',
  ],
])('the key create is refused with %j', (changes, message) => {
  expect(() => serviceWith(changes)).toThrow(message);
});

test.each(['./', '..', '.*', 'data/', 'data/.', '../*'])(
  'an openFile of %s, which needs no data, is refused',
  (openFile) => {
    const describe = (file: string) =>
      described({ server: { ...ledger.server, openFile: file }, create: minimal });
    expect(() => describe(openFile)).toThrow('would match in an empty data directory');
    for (const valid of ['.', '.lock', 'a/*/b.*'])
      expect(describe(valid).description.server.openFile).toBe(valid);
  },
);

test('the failure of rejoin.remove is reported without secrets', async () => {
  await using cluster = new LedgerCluster();
  const stderr = `create.rejoin.remove failed with exit code 1; last output: rejected ${token}`;
  const connection = {
    ...(await connectCreated(cluster)),
    run: () => Promise.resolve({ code: 1, stdout: '', stderr }),
  };
  const removal = serviceWith(complete).rebuild?.remove({ connection, node: layout.nodes[0] } as never);
  await expect(removal).rejects.toThrow(/rejoin.remove failed .* rejected \(redacted\)$/);
});
