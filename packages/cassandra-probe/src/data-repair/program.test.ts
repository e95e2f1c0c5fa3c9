// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ledgerName, programBody } from './program.js';

const day = 86_400;
let folder: string;

/** `nodetool` for a ring of three, with the tables of the file `tables`. The data repair of the keyspace in the file `failing` fails. */
const nodetool = String.raw`cd "$(dirname "$0")"
case $1 in
statusbinary) echo running ;;
statusgossip) cat gossip ;;
describecluster) cat ring ;;
snapshot) while read -r table grace; do
  mkdir -p data/$table-1a/snapshots/$6
  echo "    AND gc_grace_seconds = $grace" >data/$table-1a/snapshots/$6/schema.cql
done <tables ;;
repair) echo "$*" >>calls; ! echo "$*" | grep -qwf failing || { echo 'error: Validation failed'; exit 2; } ;;
esac`;

/** Gossip still has a node that has left the ring. */
const describeRing = (unreachable: number, versions: readonly string[]) =>
  `\tLive: ${String(3 - unreachable)}\n\tJoining: 0\n\tUnreachable: 1\n\tdc1 #Nodes: 3 #Down: ${String(unreachable)}\n${versions.map((one) => `\t${one}: [10.0.0.1:7000]\n`).join('')}`;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'cassandra-data-repair-'));
  put('systemctl', 'cat "$(dirname "$0")/$4"');
  put('df', `printf 'size avail\\n100 %s\\n' "$(cat "$(dirname "$0")/free")"`);
  put('nodetool', nodetool);
  put('free', '50');
  put('SubState', 'running');
  put('NRestarts', '0');
  put('gossip', 'running');
  put('ring', describeRing(0, ['5.0.9']));
  put('tables', 'shop/orders 864000\nshop/sessions 0\n');
  for (const name of ['calls', 'failing']) put(name, '');
  mark('alive', -5);
  start('first');
});
afterEach(() => rmSync(folder, { recursive: true }));

function put(name: string, text: string) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text, { mode: 0o755 });
}

/** Creates an entry of the ledger with this age in seconds. */
function mark(name: string, age: number) {
  put(`${ledgerName}/${name}`, '');
  const at = Date.now() / 1_000 - age;
  utimesSync(join(folder, ledgerName, name), at, at);
}

/** Runs the program on the first of two nodes, unless `place` says otherwise. */
function run(argument: string, env: Record<string, string> = {}, place = 0) {
  const header = `unit=cassandra storage=${folder} nodetool=${folder}/nodetool schedule=${folder}/schedule window=3600 place=${String(place)} nodes=2`;
  const { status, stderr } = spawnSync('sh', ['-c', `${header}\n${programBody}`, 'sh', argument], {
    env: { PATH: `${folder}:${process.env['PATH'] ?? ''}`, ...env },
    encoding: 'utf8',
  });
  expect(status, stderr).toBe(0);
}

function start(invocation: string) {
  put('InvocationID', invocation);
  put('ActiveEnterTimestamp', new Date().toISOString());
  run('observe');
}

const stop = (SERVICE_RESULT: string, EXIT_STATUS: string) =>
  run('stopped', { INVOCATION_ID: 'first', SERVICE_RESULT, EXIT_STATUS });
const listOwed = () => readdirSync(join(folder, ledgerName)).filter((name) => name.startsWith('owed-'));
const readCalls = () => readFileSync(join(folder, 'calls'), 'utf8').split('\n').filter(Boolean);

test('a start after a drain and a short absence owes nothing', () => {
  stop('success', '143');
  mark('alive', 3_000);
  start('second');
  expect(listOwed()).toEqual([]);
});

test.each<[string, () => void, string]>([
  ['a power failure', () => undefined, 'owed-undrained'],
  ['a kill during the drain', () => stop('timeout', 'KILL'), 'owed-undrained'],
  [
    'an absence beyond the hint window',
    () => {
      stop('success', '143');
      mark('alive', 4_000);
    },
    'owed-absence',
  ],
  [
    'a crash that no timer has seen',
    () => {
      stop('success', '143');
      put('NRestarts', '1');
    },
    'owed-undrained',
  ],
  ['a history that is unknown', () => rmSync(join(folder, ledgerName, 'alive')), 'owed-unknown'],
])('a start after %s owes a data repair', (_, happen, marker) => {
  happen();
  start('second');
  expect(listOwed()).toEqual([marker]);
});

test('an absence lasts until the node serves', () => {
  stop('success', '143');
  mark('alive', 3_000);
  start('second');
  const cutOff = join(folder, ledgerName, 'cut-off');
  expect(Date.now() - statSync(cutOff).mtimeMs).toBeGreaterThanOrEqual(3_000_000);
  run('serving');
  expect(existsSync(cutOff)).toBe(false);
});

test('a full disk owes a data repair, which waits for space', () => {
  put('free', '1');
  run('observe');
  run('repair');
  expect([listOwed(), readCalls()]).toEqual([['owed-full-disk'], []]);
});

test('an owed data repair is full, covers all ranges, and leaves out tables without tombstones', () => {
  mark('owed-undrained', 60);
  run('repair');
  expect(readCalls()).toEqual(['repair --full -- system_auth', 'repair --full -- shop orders']);
  expect(listOwed()).toEqual([]);
});

test.each([
  ['a replica is down', describeRing(1, ['5.0.9'])],
  ['major versions are mixed', describeRing(0, ['4.1.10', '5.0.9'])],
])('a data repair stays owed while %s, and starts once it can', (_, ring) => {
  mark('owed-undrained', 60);
  put('ring', ring);
  run('repair');
  expect([listOwed(), readCalls()]).toEqual([['owed-undrained'], []]);
  put('ring', describeRing(0, ['5.0.8', '5.0.9']));
  run('repair');
  expect(listOwed()).toEqual([]);
});

test('a failed data repair stays owed, and repeats only its failed tables after a pause', () => {
  mark('owed-undrained', 60);
  put('failing', 'shop');
  run('repair');
  put('failing', '');
  put('calls', '');
  run('repair');
  expect([listOwed(), readCalls()]).toEqual([['owed-undrained'], []]);
  utimesSync(join(folder, ledgerName, 'failures'), 1, 1);
  run('repair');
  expect([listOwed(), readCalls()]).toEqual([[], ['repair --full -- shop orders']]);
});

test.each<[string, () => void, number, readonly string[]]>([
  [
    'repairs the primary ranges of a table that is due',
    () => undefined,
    0,
    ['repair --full -pr -- shop orders'],
  ],
  ['leaves a table that was repaired recently', () => mark('scheduled/shop.orders', 2 * day), 0, []],
  ['waits for the turn of its node', () => undefined, 1, []],
  ['pauses during a run', () => mark('paused', 60), 0, []],
  [
    'continues after the runner was killed',
    () => mark('paused', 400),
    0,
    ['repair --full -pr -- shop orders'],
  ],
  ['is off without its marker', () => rmSync(join(folder, 'schedule')), 0, []],
])('the schedule %s', (_, change, place, calls) => {
  put('schedule', '');
  mark('scheduled/shop.orders', 3 * day);
  change();
  // The third turn since the epoch has just begun, and is the first node's.
  run('repair', { MOULT_TURN_SECONDS: String(Math.floor(Date.now() / 2_000) - 1) }, place);
  expect(readCalls()).toEqual(calls);
});

test('the schedule begins with the table that has waited longest', () => {
  put('schedule', '');
  put('tables', 'a/young 864000\nb/old 864000\n');
  mark('scheduled/a.young', 3 * day);
  mark('scheduled/b.old', 9 * day);
  run('repair', { MOULT_TURN_SECONDS: String(Math.floor(Date.now() / 2_000) - 1) });
  expect(readCalls()).toEqual(['repair --full -pr -- b old', 'repair --full -pr -- a young']);
});

test.each([
  ['its gossip is off', 'gossip', 'not running'],
  ['it sees no peer', 'ring', describeRing(2, ['5.0.9'])],
])('a running node is absent while %s', (_, file, text) => {
  const before = readFileSync(join(folder, file), 'utf8');
  put(file, text);
  run('repair');
  run('observe');
  expect(listOwed()).toEqual([]);
  utimesSync(join(folder, ledgerName, 'cut-off'), 1, 1);
  run('observe');
  expect(listOwed()).toEqual(['owed-absence']);

  put(file, before);
  mark('checked', 60);
  mark('owed-absence', 10);
  run('repair');
  run('observe');
  expect([listOwed(), readCalls().length]).toEqual([[], 2]);
});
