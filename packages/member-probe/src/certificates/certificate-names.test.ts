import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { issueForNames } from './certificate-names.js';
import { createCertificateResize } from './node-secrets.js';
import { createServerRotation, generateServerCertificates } from './server-certificates.js';

const proxy = 'db.example.com';

const listNodes = (certificateNames: readonly string[], count = 3) =>
  Array.from({ length: count }, (_, at) => ({
    name: `db-${String(at + 1)}`,
    zone: 'a',
    serviceAddress: `10.0.0.${String(at + 16)}`,
    certificateNames,
  }));

function createStore() {
  const values = new Map<string, string>();
  return {
    values,
    path: '/test',
    list: () => Promise.resolve([...values.keys()]),
    read: (names: readonly string[]) =>
      Promise.resolve(new Map([...values].filter(([name]) => names.includes(name)))),
    replace: (name: string, value: string) => Promise.resolve(void values.set(name, value)),
    delete: (names: readonly string[]) => Promise.resolve(void names.map((name) => values.delete(name))),
    ensure: () => Promise.reject(new Error('not used')),
    deleteAll: () => Promise.reject(new Error('not used')),
  };
}

async function createCluster(names: readonly string[]) {
  const stores = { nodes: createStore(), operators: createStore() };
  const store = (secrets: ReadonlyMap<string, string>) => {
    for (const [name, text] of secrets) stores.nodes.values.set(name, text);
    return secrets.size;
  };
  store(await generateServerCertificates(stores, 'db', listNodes(names), Date.now()));
  const read = (name: string) => new X509Certificate(stores.nodes.values.get(name) ?? '');
  return {
    stores,
    read,
    rename: async (to: readonly string[]) => store(await issueForNames(stores, listNodes(to))),
    rotate: (from: string | null, to: string, now: readonly string[]) =>
      createServerRotation('db').write(stores.nodes, { from, to }, {
        description: { environment: 'prod', cluster: 'db', nodes: listNodes(now) },
        operators: () => Promise.resolve(stores.operators),
        now: Date.now(),
      } as never),
  };
}

test('a name is added and removed under the current CA, and unchanged names issue nothing', async () => {
  const { read, rename } = await createCluster([]);
  const before = read('server-db-2');
  expect([await rename([]), await rename([proxy]), await rename([proxy])]).toEqual([0, 3, 0]);
  const after = read('server-db-2');
  expect([after.checkHost(proxy), after.checkIP('10.0.0.17')]).toEqual([proxy, '10.0.0.17']);
  expect([after.verify(read('ca').publicKey), after.validTo]).toEqual([true, before.validTo]);
  expect(await rename([])).toBe(3);
  expect(read('server-db-2').subjectAltName).toBe(before.subjectAltName);
});

test('a name that is added during a rotation survives its later stages', async () => {
  const { read, rename, rotate } = await createCluster([]);
  await rotate(null, 'prepared', []);
  await rotate('prepared', 'both-trusted', []);
  await rename([proxy]);
  await rotate('both-trusted', 'new-trusted', [proxy]);
  expect(read('server-db-1').checkHost(proxy)).toBe(proxy);
  expect(read('server-db-1').verify(read('ca').publicKey)).toBe(true);
});

test('the certificates of a rotation and of added nodes have the names', async () => {
  const { stores, read, rotate } = await createCluster([proxy]);
  await rotate(null, 'prepared', [proxy]);
  const layout = { environment: 'prod', cluster: 'db', nodes: listNodes([proxy], 5) };
  await createCertificateResize(['server']).fitSecrets(stores, { layout, from: 3, now: Date.now() });
  for (const secret of ['renewal-new-server-db-1', 'server-db-5'])
    expect(read(secret).checkHost(proxy)).toBe(proxy);
});

test("without the CA's key, only a change of the names is refused", async () => {
  const { stores, rename } = await createCluster([proxy]);
  stores.operators.values.clear();
  expect(await rename([proxy])).toBe(0);
  await expect(rename([])).rejects.toThrow('run renew-certificates first');
});
