// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { loadDescription } from './format/load.js';

const path = join(import.meta.dirname, '../descriptions/zookeeper.moult.yaml');
const { create, marker, programs } = (await loadDescription({ name: 'zookeeper', path })).description;

let folder: string;

// The stand-ins for the programs that start a client print their arguments, and then their input.
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-zookeeper-'));
  for (const name of ['java', 'run-as', 'setpriv', 'zookeeper-cli', 'zkCli.sh'])
    await writeFile(join(folder, name), `#!/bin/sh\necho "${name} $*"\ncat\n`, { mode: 0o755 });
  for (const name of ['ADMIN_PASSWORD', 'APPLICATION_PASSWORD']) await writeFile(join(folder, name), name);
  return () => rm(folder, { recursive: true });
});

/** Runs a script on a node that Moult created, unless the variables say otherwise. */
function run(script = 'false', words: readonly unknown[] = [], variables: object = {}): string {
  const env = {
    PATH: `${folder}:${process.env['PATH'] ?? ''}`,
    MOULT_SERVICE: 'zookeeper',
    MOULT_NODE_ID: '1',
    MOULT_ADDRESS: '127.0.0.1',
    MOULT_MEMBERS: '127.0.0.1 127.0.0.2 127.0.0.3',
    MOULT_DATA: folder,
    MOULT_CONFIG: folder,
    MOULT_SECRETS: folder,
    MOULT_SETTINGS: join(folder, 'settings'),
    ...variables,
  };
  const local = script.replaceAll('/usr/lib/moult/', '');
  const options = { env, input: 'the input\n', encoding: 'utf8' } as const;
  const { status, stdout, stderr } = spawnSync('sh', ['-euc', local, 'sh', ...words.map(String)], options);
  expect(status, stderr).toBe(0);
  return stdout;
}

/** Configures a node, and returns the value that counts for each key. */
async function configure(settings: object = {}): Promise<Record<string, string>> {
  await writeFile(join(folder, 'settings'), JSON.stringify(settings));
  run(create?.configure);
  const lines = (await readFile(join(folder, 'zoo.cfg'), 'utf8')).matchAll(/^([\w.]+)=(.*)/gm);
  return Object.fromEntries([...lines].map(([, key = '', value = '']) => [key, value]));
}

const reserved = new RegExp(`^(${create?.reservedSettings?.join('|').replaceAll('*', '.*') ?? ''})$`);

test("a setting's value cannot add a line, or continue on the next", async () => {
  const properties = await configure({ maxClientCnxns: '60\nskipACL=yes\rforceSync=no\\' });
  expect(properties).toEqual({
    ...(await configure()),
    maxClientCnxns: '60\\nskipACL=yes\\rforceSync=no\\\\',
  });
});

test("Moult's lines come last, so that a setting replaces only the keys that are not reserved", async () => {
  const keys = Object.keys(await configure());
  const properties = await configure(Object.fromEntries(keys.map((key) => [key, 'own'])));
  expect(keys.filter((key) => properties[key] !== 'own')).toEqual(keys.filter((key) => reserved.test(key)));
});

test.each(['superUser', 'superUser.1', 'superUsers'])('the setting %s is reserved', (key) => {
  expect(key).toMatch(reserved);
});

test("the server gets jute.maxbuffer as a system property, and then the user's JVM options", async () => {
  const start = () => run(create?.start.replaceAll('/etc/zookeeper', folder));
  await configure();
  expect(start()).not.toMatch(/jute|jvm\.options/);
  await configure({ 'jute.maxbuffer': 4194304 });
  await writeFile(join(folder, 'jvm.options'), '-Xmx1g\n');
  expect(start()).toContain(`Error -Djute.maxbuffer=4194304 @${folder}/jvm.options -cp`);
});

test('a jute.maxbuffer that the server would ignore fails the build', async () => {
  const [, check] = create?.install.split('\n\n') ?? [];
  for (const settings of [{}, { 'jute.maxbuffer': 4194304 }, { 'jute.maxbuffer': '0x400000' }]) {
    await configure(settings);
    expect(run(check)).toBe('');
  }
  await configure({ 'jute.maxbuffer': '4M' });
  expect(run(`(${check ?? ''}\n) || echo "exit $?"`)).toMatch(/number of bytes.*\nexit 1/);
});

const protect = 'create /moult\ncreate /moult/keep\nsetAcl /moult sasl:admin:cdrwa,world:anyone:r\n';
const writeMarker = (variables: object = {}) =>
  run(programs?.['cli']?.script, ['127.0.0.1', ...(marker?.write.run ?? [])], variables);

test('a created cluster protects its marker at first, and whenever the marker is written', () => {
  expect(run(create?.initialize)).toContain(protect);
  expect(writeMarker()).toContain(`-timeout 10000\n${protect}the input\n`);
});

test("an adopted ensemble's client runs as the unit's user, and changes no ACL", () => {
  expect(writeMarker({ MOULT_CONFIG: '', MOULT_UNIT_USER: 'nobody' })).toMatch(
    /^setpriv --reuid nobody .*--no-new-privs -- zkCli.sh -server 127.0.0.1:2181 -timeout 10000\nthe input\n$/,
  );
});
