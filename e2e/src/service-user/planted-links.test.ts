// @module-tag programs
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { builtInServices } from '@moult/cli/internal';
import { RootFolder } from '@moult/guest-files/internal/root-folder';
import type { NodeScript, ServiceDefinition } from '@moult/service';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

vi.setConfig({ testTimeout: 60_000 });

const nodes = [{ name: 'db-1', serviceAddress: '10.0.1.16' }];
let folder: string;
let root: RootFolder;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'planted-links-'));
  root = new RootFolder(folder);
  putProgram('chown', '');
  putProgram('curl', 'echo {}');
  putProgram('systemctl', '[ "$1" != is-active ]');
});
afterEach(() => rmSync(folder, { recursive: true }));

function put(name: string, text: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text, { mode: 0o755 });
}

function putProgram(name: string, commands: string): void {
  put(`bin/${name}`, `#!/bin/sh\n${commands}\n`);
}

const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

/** Runs a script of a service as root, with the node's folders moved into the temporary one. */
function run(script: string) {
  const text = script.replaceAll(/\/(run|var|etc|usr\/lib|usr\/local)\//g, `${folder}/$1/`);
  const { status, stdout, stderr } = root.run('sh', ['-euc', text]);
  return { code: status ?? 1, stdout, stderr };
}

const reach = {
  nodes: ['db-1'],
  run: (_node: string, { text }: NodeScript) => Promise.resolve(run(text)),
  secrets: () => Promise.resolve(new Map([['password-admin', "it's new"]])),
};

const services = await Promise.all(builtInServices.map((entry) => entry.load()));

function findService(name: string): ServiceDefinition {
  const found = services.find((service) => service.name === name);
  if (found === undefined) throw new Error(`there is no service ${name}`);
  return found;
}

/** The scripts that verify and load a volume's snapshot, which is mounted at `source`. */
function buildVolumeScripts(name: string): Readonly<Record<'load' | 'verify', string>> {
  const { backup } = findService(name);
  const support = backup?.method === 'volume' ? backup : backup?.fromVolume;
  if (support?.loader.kind !== 'offline') throw new Error(`${name} cannot load a volume`);
  const [source, volume] = [join(folder, 'source'), join(folder, 'volume')];
  mkdirSync(volume, { recursive: true });
  const input = { cluster: { nodes }, node: 'db-1', restore: 'r1', ageMs: 0, source, volume };
  return {
    verify: support.verify(source),
    load: support.loader.script(input as never),
  };
}

const config = 'run/postgres/patroni.json';

function rotatePasswords(): Promise<void> | undefined {
  putProgram('psql', 'case $* in *pg_is_in_recovery*) echo f ;; esac');
  mkdirSync(join(folder, 'run/etcd/secrets'), { recursive: true });
  const context = { reach, running: ['db-1'], secrets: { replace: vi.fn() }, next: () => `new "one's"` };
  return findService('postgres').provisioning?.passwords?.change(context as never);
}

test("a rotation of PostgreSQL's passwords writes nothing through a link beside the configuration", async () => {
  put(config, '{"postgresql":{"authentication":{"replication":{"sslmode":"verify-ca"}}}}');
  root.write('file', 'of root');
  root.plantLink(join(folder, `${config}.new`), 'file');
  const before = root.read();
  await rotatePasswords();
  expect(root.read()).toEqual(before);
  const password = `new "one's"`;
  const replication = { username: 'replicator', password, sslmode: 'verify-ca' };
  expect(JSON.parse(read(config))).toEqual({
    restapi: { authentication: { password } },
    postgresql: { authentication: { superuser: { password }, replication } },
  });
});

test("a rotation of PostgreSQL's passwords copies no file of root in place of the configuration", async () => {
  root.write('file', '{"secret":"of root"}');
  root.plantLink(join(folder, config), 'file');
  await expect(rotatePasswords()).rejects.toThrow('patroni.json');
  expect(() => read(config)).toThrow();
});

test('a resize of PostgreSQL changes the configuration, but no file of root in its place', async () => {
  const finish = () => findService('postgres').resize?.finish?.(reach as never, { nodes } as never);
  put(config, '{"scope":"db"}');
  await finish();
  expect(JSON.parse(read(config))).toEqual({ scope: 'db', etcd3: { hosts: ['10.0.1.16:2379'] } });
  rmSync(join(folder, config));
  root.write('file', '{}');
  root.plantLink(join(folder, config), 'file');
  const before = root.read();
  await expect(finish()).rejects.toThrow('patroni.json');
  expect(root.read()).toEqual(before);
});

test("PostgreSQL's position is read as postgres, and an odd major version is refused", async () => {
  const runScript = (script: string): Promise<string> => {
    const { code, stdout, stderr } = run(script);
    return code === 0 ? Promise.resolve(stdout) : Promise.reject(new Error(stderr));
  };
  const readPosition = () => findService('postgres').backup?.readPosition?.({ run: runScript } as never);
  put('var/lib/moult/data/postgres/17/PG_VERSION', '17');
  putProgram('pg_controldata', `echo "$RUNS_AS" >${folder}/user; echo "Latest checkpoint's TimeLineID: 2"`);
  putProgram('pg_waldump', 'echo "tx: 0, lsn: 0/10, prev 0/8"');
  expect([await readPosition(), read('user')]).toEqual([[2, 0, 16], 'postgres\n']);
  put('var/lib/moult/data/postgres/major', '../postgres/17');
  await expect(readPosition()).rejects.toThrow('only a major version');
});

test("a recovery of Consul writes nothing through a link in place of the snapshot's peers.json", () => {
  put('source/consul/raft/raft.db', 'log');
  expect(run(buildVolumeScripts('consul').load).code).toBe(0);
  expect(read('volume/consul/raft/peers.json')).toContain('10.0.1.16:8300');
  root.write('file', 'of root');
  root.plantLink(join(folder, 'source/consul/raft/peers.json'), 'file');
  const before = root.read();
  run(buildVolumeScripts('consul').load);
  expect(root.read()).toEqual(before);
});

test.each([
  ['consul', 'consul/raft', 'raft.db'],
  ['etcd', 'etcd/member', 'snap/db'],
  ['cassandra', 'cassandra/data', 'system_schema/tables-1/nb-1-Data.db'],
])("a snapshot of %s in which %s is a link to root's files is refused", (service, name, file) => {
  root.write(`folder/${file}`, 'of root');
  root.plantLink(join(folder, 'source', name), 'folder');
  root.plantLink(join(folder, 'volume/cassandra.restored'), 'folder');
  const before = root.read();
  for (const script of Object.values(buildVolumeScripts(service)))
    expect(run(script)).toMatchObject({ code: 1, stderr: expect.stringContaining('a link') as string });
  expect(root.read()).toEqual(before);
});

test('a restore of Cassandra deletes nothing through a link in place of the system keyspace', () => {
  root.write('folder/peers', 'of root');
  root.plantLink(join(folder, 'volume/cassandra.restored/system'), 'folder');
  const before = root.read();
  run(buildVolumeScripts('cassandra').load);
  expect(root.read()).toEqual(before);
});

test("Cassandra's admin is imported entirely as cassandra, with its password in no argument", async () => {
  mkdirSync(join(folder, 'var/cache/cassandra'), { recursive: true });
  putProgram('java', `echo "java \${RUNS_AS:-root} $password" >>${folder}/calls`);
  putProgram('nodetool', `echo "nodetool \${RUNS_AS:-root}" >>${folder}/calls`);
  await findService('cassandra').provisioning?.logins?.reset({
    reach,
    users: ['admin'],
    responding: ['db-1'],
  } as never);
  expect(read('calls')).toBe("java cassandra it's new\nnodetool cassandra\n");
});
