import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadDescription } from '@moult/described-service';
import { checkDefinition, resolveDefinedCluster, buildImageDefinition } from '@moult/operator/internal';
import { expect, onTestFinished, test } from 'vitest';
import { listServices } from '../command-line/services.js';
import { init } from './init.js';
import { initDescription } from './init-description.js';

async function createProject() {
  const folder = await mkdtemp(join(tmpdir(), 'moult-described-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await initDescription('Ledger', folder, {});
  const path = join(folder, 'ledger.moult.yaml');
  const invocation = { args: [], options: {}, environment: {}, services: listServices(folder), folder };
  return {
    folder,
    path,
    invocation,
    edit: async (from: RegExp | string, to: string) =>
      writeFile(path, (await readFile(path, 'utf8')).replace(from, to)),
    define: (changes: object = {}) =>
      resolveDefinedCluster(
        invocation,
        checkDefinition({
          name: 'books',
          service: { name: 'ledger', version: '1.0.0' },
          environments: { dev: {} },
          ...changes,
        }),
        'dev',
      ),
  };
}

async function readImageVersion(cluster: Awaited<ReturnType<typeof resolveDefinedCluster>>) {
  if (cluster.images === null) throw new Error('the cluster is adopted');
  return (await buildImageDefinition(cluster, cluster.images, { folder: '.', substitute: false })).definition
    .version;
}

test('service init writes a skeleton that is valid, also with its optional keys', async () => {
  const { path, edit } = await createProject();
  const load = async () => (await loadDescription({ name: 'ledger', path })).description;
  expect((await load()).create?.start).toContain('exec ledger');
  await edit(/^( *)# ( *(?!yaml-)[a-z]\w+:( |$)| {4})/gm, '$1$2');
  await edit('unproved: [marker]', '');
  expect(await load()).toMatchObject({
    workload: {},
    marker: {},
    create: { rejoin: {}, backup: {}, login: {} },
  });
});

test.each([
  ['ledger', 'already exists'],
  ['etcd', 'would replace the built-in service'],
  ['zookeeper', 'service print zookeeper'],
  ['../ledger', 'begins with a letter'],
])('service init %s is refused', async (name, message) => {
  await expect(initDescription(name, (await createProject()).folder, {})).rejects.toThrow(message);
});

test('init names a described service like a built-in one, and offers only those that can be created', async () => {
  const { folder, invocation } = await createProject();
  await expect(init(invocation, 'unknown')).rejects.toThrow(/^(?!.*vault).*postgres.*zookeeper.*ledger/);
  await expect(init(invocation, 'vault')).rejects.toThrow('can only be adopted');
  await init(invocation, 'ledger');
  expect(await readFile(join(folder, 'moult.config.ts'), 'utf8')).toContain(
    "{ name: 'ledger', version: '1.0.0' }",
  );
});

test('an edited script needs another image, but an edited check does not', async () => {
  const { edit, define } = await createProject();
  const first = await readImageVersion(await define());
  await edit('electionTimeout: 5s', 'electionTimeout: 6s');
  expect(await readImageVersion(await define())).toBe(first);
  await edit('exec ledger', 'exec nice ledger');
  expect(await readImageVersion(await define())).not.toBe(first);
});

test("an adopted cluster needs no recipe, and may have a shipped description's name", async () => {
  const { define } = await createProject();
  const adopted = {
    name: 'kafka',
    service: { name: 'vault', version: '2.0.1' },
    adopted: 'kafka',
    image: { id: 'ami-0123456789abcdef0' },
  };
  expect(await define(adopted)).toMatchObject({ images: null });
});
