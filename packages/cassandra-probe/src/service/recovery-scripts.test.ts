// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { CommandFailed } from '@moult/service';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { backup } from './backup.js';
import { rebuildProgram } from './rebuild.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'cassandra-scripts-'));
  for (const name of ['calls', 'systemctl', 'systemd-run', 'chown', 'mountpoint', 'sync', 'sleep', 'install'])
    put(name, '');
});
afterEach(() => rmSync(folder, { recursive: true }));

function put(name: string, text: string) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text, { mode: 0o755 });
}

/** Runs a script with the test's folder in place of each of the node's. */
function run(script: string, mode = 'replace') {
  const text = script.replaceAll(
    /\/(usr\/lib\/moult|run\/\w+|var\/lib\/moult\/data|etc\/systemd\/system)/g,
    folder,
  );
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { status, stdout, stderr } = spawnSync('sh', ['-euc', text, 'sh', '10.0.0.2', mode], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  return { code: status ?? 1, stdout, stderr };
}

const readCalls = () => readFileSync(join(folder, 'calls'), 'utf8').split('\n').filter(Boolean);

function rebuild(failing: string, mode?: string) {
  put('metadata.sh', 'await_imds() { :; }; required() { :; }; die() { kill $server; exit 1; }');
  put(
    'service.sh',
    'cassandra_volume=$PWD cassandra_run=.; has_data() { false; }; write_config() { echo {} >cassandra.yaml; }',
  );
  put('ahead.sh', 'take_secrets() { :; }');
  put('service-address', '10.0.0.1');
  put('jq', '');
  put('cassandra.streamed/rows', '');
  mkdirSync(join(folder, 'cassandra'));
  put(
    'setpriv',
    `case $1 in --reuid=*) shift 4; exec "$@" ;; esac
case $_JAVA_OPTIONS in *write_survey=true*) ;; *) echo join >>calls ;; esac
echo 'but write survey mode is active' >rebuild.log
exec /bin/sleep 60`,
  );
  put('nodetool', `echo $1 >>calls; [ $1 != ${failing} ]`);
  return [run(rebuildProgram, mode).code, readCalls(), readdirSync(join(folder, 'cassandra')).toSorted()];
}

test('a rebuilt node joins after its repair', () => {
  expect(rebuild('none')).toEqual([0, ['repair', 'join', 'repair', 'drain'], ['moult-data-repair', 'rows']]);
});

test('a new node is repaired once it owns ranges', () => {
  expect(rebuild('none', 'bootstrap')).toEqual([
    0,
    ['join', 'repair', 'drain'],
    ['moult-data-repair', 'rows'],
  ]);
});

test('a node whose repair fails stays out, with an empty data directory', () => {
  expect(rebuild('repair')).toEqual([1, ['repair'], []]);
});

test('a restored node keeps neither the identity nor the peers of its source', () => {
  for (const table of ['local-1', 'peers-1', 'peers_v2-1', 'batches-1'])
    put(`cassandra.restored/system/${table}/rows`, '');
  put('setpriv', 'shift 4; exec "$@"');
  run(backup.loader.kind === 'offline' ? backup.loader.script({ volume: folder } as never) : '');
  expect(readdirSync(join(folder, 'cassandra/data/system'))).toEqual(['batches-1']);
});

test('a restored node drops only its damaged tables, and admits no client before it has copied them', () => {
  for (const table of ['system/batches-1', 'shop/items-1', 'shop/items_old-2'])
    put(`cassandra.restored/${table}/rows`, '');
  put('setpriv', 'shift 4; exec "$@"');
  const input = { volume: folder, damaged: ['shop.items'] };
  run(backup.loader.kind === 'offline' ? backup.loader.script(input as never) : '');
  expect(readdirSync(join(folder, 'cassandra/data/shop'))).toEqual(['items_old-2']);
  expect(readdirSync(join(folder, 'cassandra'))).toContain('empty');
});

test('a data repair that keeps failing halts the restore with its cause', async () => {
  put('systemctl', '');
  put('journalctl', "echo 'error: Validation failed in /10.0.0.3:7000'");
  put('cassandra/unrepaired', '');
  put('systemd-run', '');
  const reach = {
    nodes: ['a'],
    run: (_: string, { text }: { text: string }) =>
      Promise.resolve(run(text.replace('/run/moult-', 'moult-'))),
  };
  const attempt = () => backup.repairLogins({ reach } as never).catch((error: unknown) => error);
  const errors = [await attempt(), await attempt(), await attempt()];
  expect(errors.map((error) => error instanceof CommandFailed)).toEqual([false, false, true]);
  expect(String(errors[2])).toContain(
    'a: its data repair keeps failing: error: Validation failed in /10.0.0.3',
  );
});

test.each([
  ['a node is down', 'DN', 'unrepaired', 'whole ring'],
  ['a node is empty', 'UN', 'empty', 'repair'],
])('clients stay out while %s', async (_, state, marker, message) => {
  put('nodetool', `echo $1 >>calls; printf 'UN 1\\n${state} 2\\n\\t${'a'.repeat(36)}: [1, 2]\\n'`);
  put(`cassandra/${marker}`, '');
  run(backup.admission?.closeScript ?? '');
  const reach = {
    nodes: ['a', 'b'],
    run: (_node: string, { text }: { text: string }) => Promise.resolve(run(text)),
  };
  await expect(backup.admission?.open({ reach } as never)).rejects.toThrow(message);
  expect(readCalls()).not.toContain('enablebinary');
});

test('streaming is unlimited while an empty node is filled, and limited again before clients connect', async () => {
  put(
    'nodetool',
    `case $1 in
status) echo 'UN 1' ;;
describecluster) echo ' ${'a'.repeat(36)}: [1]' ;;
getstreamthroughput) echo "Current stream throughput: $(cat limit$2) MiB/s" ;;
setstreamthroughput) [ ! -e fail$2 ] && echo $3 >limit$2 ;;
enablebinary) echo open $(cat limit-m limit-e) >>calls ;;
esac`,
  );
  put('systemd-run', 'echo repair $(cat limit-m limit-e) >>calls; rm cassandra/empty');
  put('systemctl', 'case $1 in is-*) exit 1 ;; esac');
  put('limit-m', '24.0');
  put('limit-e', '50.0');
  put('cassandra/empty', '');
  run(backup.admission?.closeScript ?? '');
  const reach = { nodes: ['a'], run: (_: string, { text }: { text: string }) => Promise.resolve(run(text)) };
  // The last step, which resets the passwords, has no server here.
  const attempt = () => backup.admission?.open({ reach } as never).catch(() => undefined);
  put('fail-e', '');
  await attempt();
  rmSync(join(folder, 'fail-e'));
  await attempt();
  await attempt();
  expect(readCalls()).toEqual(['repair 0 0', 'open 24 50']);
});

test('versions share a series if they write the same format', () => {
  const versions = ['4.1.10', '5.0.8+cassandra-4', '5.0.9+upgrading', '5.0.9'];
  expect(versions.map((one) => backup.series?.(one))).toEqual(['4.1', '5.0+cassandra-4', '5.0', '5.0']);
});

test('nodes of one zone share no replica set', () => {
  const nodes = ['a', 'b', 'c', 'a', 'b', 'c'].map((zone, at) => ({ name: String(at + 1), zone }));
  const sets = backup.listReplicaSets?.(nodes as never).map((set) => set.join(''));
  expect(sets).toEqual(['123', '234', '345', '456', '561', '612']);
});

test('in a grown ring, neighbours are not only consecutive nodes', () => {
  const nodes = Array.from({ length: 9 }, (_, at) => ({ name: String(at + 1), zone: String(at % 3) }));
  const listPairs = (initial: number) =>
    backup.listNeighbours?.(nodes as never, initial).map((pair) => pair.join(''));
  expect(listPairs(9)).toEqual(['12', '23', '34', '45', '56', '67', '78', '89', '19']);
  expect(listPairs(3)).toContain('17');
});
