// @module-tag programs
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Call } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { explainMember } from './members/explain.js';
import type { MemberTrace } from './members/query.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, ledger, LedgerCluster, nodes, token } from './test-support/ledger.js';

const [first, second, third] = nodes;
const call = (): Call => ({ notAfter: Date.now() + 60_000 }) as Call;

let cluster: LedgerCluster;
let connection: ClusterConnection;
let snapshots: string;
let traces: MemberTrace[];

beforeEach(async () => {
  cluster = new LedgerCluster();
  connection = await cluster.connect();
  snapshots = mkdtempSync(join(tmpdir(), 'described-'));
  traces = [];
});
afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(snapshots, { recursive: true });
});

function driver(changes: Record<string, unknown> = {}, rules = rulesOf(described(changes))) {
  return describedService(described(changes), (trace) => traces.push(trace)).driver({
    connection,
    rules,
    snapshots,
  });
}

const secondAnswer = async (changes = {}) => (await driver(changes).look(nodes)).members[1]?.answer;
const adoption = (changes = {}) => describedService(described(changes)).adoption;

describe('observing', () => {
  test("a member's deadline follows the setting and the round trip", async () => {
    connection = { ...connection, memberMs: 100, roundTripMs: () => 10 };
    cluster.intercept = () => undefined;
    expect(await secondAnswer()).toMatchObject({
      kind: 'silent',
      because: expect.stringContaining('220 ms') as string,
    });
  });

  test('reports what the member says, with nodes for addresses, and sends only reads', async () => {
    expect(await secondAnswer()).toEqual({
      kind: 'answered',
      healthy: true,
      version: '1.9.2',
      leader: first,
      voters: nodes,
      appliedIndex: 40,
      sentinel: 'unread',
      member: '10.0.0.2',
      digest: 'c-1',
    });
    expect(cluster.requests.filter((request) => !request.includes(' GET '))).toEqual([]);
  });

  // Safety rule: a member whose state is unknown never counts as healthy.
  test.each([
    ['a row does not hold', { ok: false }],
    ['the field of a row is missing', { ok: undefined }],
    ['the field of a row is a list', { ok: [true] }],
    ['it has no leader', { leader: '' }],
    ['its leader is no node', { leader: '10.9.9.9:7001' }],
    ['it is no voter', { peers: [{ url: '10.0.0.1', voter: true }] }],
  ])('a member is not healthy if %s', async (_, fields) => {
    cluster.second = fields;
    expect(await secondAnswer()).toMatchObject({ kind: 'answered', healthy: false });
  });

  test.each([
    [{ version: null }, 'version: status.version has no value'],
    [{ version: 'latest' }, 'not a version'],
    [{ index: '12 kB' }, 'not a whole number'],
    [{ id: '' }, 'member: status.id has no value'],
    [{ cluster: undefined }, 'same: status.cluster has no value'],
  ])('a member that reports %j has an answer that does not fit', async (fields, because) => {
    cluster.second = fields;
    expect(await secondAnswer()).toEqual({
      kind: 'silent',
      isUnfit: true,
      because: expect.stringContaining(because) as string,
    });
  });

  test.each<[string, (response: ServerResponse) => void]>([
    ['HTTP 307', (response) => response.writeHead(307, { location: 'http://10.0.0.1:7000/status' }).end()],
    ['HTTP 503', (response) => response.writeHead(503).end('{}')],
    ['not JSON', (response) => response.end('<html>')],
    ['socket hang up', (response) => response.destroy()],
  ])('a member counts as unreachable after %s', async (because, intercept) => {
    cluster.intercept = intercept;
    expect(await secondAnswer()).toEqual({
      kind: 'silent',
      because: expect.stringContaining(because) as string,
    });
  });

  test('a call fails the member even if no path reads its answer', async () => {
    const ask = { ...ledger.ask, quorum: { run: ['false'], as: 'text' } };
    expect(await secondAnswer({ ask })).toMatchObject({ kind: 'silent' });
  });

  test('a placeholder without a value equals no missing field', async () => {
    cluster.second = { leader: '' };
    await secondAnswer({ healthy: [{ 'status.follows': '{leader}' }] });
    const lines = traces.flatMap((trace) => (trace.node === second ? explainMember(trace, 80) : []));
    expect(lines).toContain('  → NOT healthy: healthy row 1: status.follows is missing, not {leader}');
  });

  test('a voter that is no node stays in the list, and adoption refuses it', async () => {
    cluster.second = {
      peers: ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.9'].map((url) => ({ url, voter: true })),
    };
    expect(await secondAnswer()).toMatchObject({ voters: [...nodes, '10.0.0.9'] });
    expect((await adoption()?.health(connection))?.problems).toEqual([expect.stringContaining('10.0.0.9')]);
  });

  test.each([
    ['10.0.0.3 STREAM books\n10.0.0.3 DGRAM', third],
    ['127.0.1.1 STREAM books', second],
    ['10.0.0.1 STREAM books\n10.0.0.3 STREAM', null],
    ['', null],
  ])("a host name that resolves to %j on the member's machine is %s", async (stdout, leader) => {
    const run: ClusterConnection['run'] = (node, script) =>
      Promise.resolve({
        code: node === second && script.arguments?.at(-1) === 'books' ? 0 : 2,
        stdout,
        stderr: '',
      });
    connection = { ...connection, run };
    cluster.second = { leader: 'https://Books:7001/' };
    expect(await secondAnswer()).toMatchObject({ leader });
  });

  test('a trace shows the read of the marker, also if it fails', async () => {
    const marker = { ...ledger.marker, read: { run: ['sh', '-c', 'echo no such table >&2; exit 1'] } };
    expect(await secondAnswer({ marker })).toMatchObject({ healthy: true, sentinel: 'unread' });
    expect(traces[0]?.calls.at(-1)).toMatchObject({
      name: 'marker.read',
      answer: expect.stringContaining('no such table') as string,
    });
  });

  test.each([true, undefined])('a required setting with the value %s is unsafe', async (cleanup) => {
    cluster.second = { cleanup };
    expect((await driver().look(nodes)).unsafe).toMatchObject([{ node: second, setting: 'status.cleanup' }]);
  });

  // Safety rule: a run continues only with the checks that were approved.
  test('a description that differs from that of the plan is unsafe', async () => {
    const { unsafe } = await driver({ healthy: [{ 'status.index': 40 }] }, rulesOf(described())).look(nodes);
    expect(unsafe).toMatchObject([{ node: 'ledger.moult.yaml', setting: 'digest' }]);
    expect((await driver().look(nodes)).unsafe).toEqual([]);
  });

  test('the cautions name the file, and its own cautions', async () => {
    const changes = { member: undefined, unproved: ['member'], cautions: ['Replication is asynchronous.'] };
    expect((await driver(changes).look(nodes)).cautions).toEqual([
      expect.stringContaining(described(changes).digest.slice(0, 12)),
      'Replication is asynchronous.',
    ]);
  });

  test.each([
    [{ cluster: 'c-2' }, 'different values of status.cluster'],
    [{ leader: '10.0.0.3' }, 'different leaders'],
  ])('adoption refuses members that disagree: %j', async (fields, problem) => {
    cluster.second = fields;
    expect((await adoption()?.health(connection))?.problems).toEqual([expect.stringContaining(problem)]);
  });
});

describe('secrets and commands', () => {
  const programs = { shell: { run: ['sh', '-c'], env: { PASSWORD: '{secret.LEDGER_TOKEN}' } } };
  const withCommand = (run: unknown[], more = {}) => ({
    programs,
    ask: { ...ledger.ask, own: { run, as: 'text', ...more } },
  });
  const shown = () => traces.flatMap((trace) => explainMember(trace, Infinity)).join('\n');

  test('without its token a member counts as unreachable, and adoption names the variable', async () => {
    cluster.secrets.clear();
    expect(await secondAnswer()).toMatchObject({ kind: 'silent', heard: 'no-rights' });
    expect(adoption()?.secrets).toEqual({ LEDGER_TOKEN: 'LEDGER_TOKEN' });
    expect((await adoption()?.health(connection))?.problems[0]).toContain('not set: LEDGER_TOKEN');
  });

  test('arguments reach the program as they are', async () => {
    const word = `a b; $(echo no) 'c' * "d"`;
    const changes = {
      ...withCommand(['printf', '%s@%s', word, '{address}']),
      healthy: [{ own: `${word}@{address}` }],
    };
    expect(await secondAnswer(changes)).toMatchObject({ healthy: true });
  });

  test.each(['printf %s "$PASSWORD"', 'printf %s "$PASSWORD" >&2; exit 3'])(
    'a secret reaches the environment, but no argument and no output: %s',
    async (script) => {
      const seen = await driver({
        ...withCommand([script], { program: 'shell' }),
        healthy: [{ own: 'x' }],
      }).look(nodes);
      expect(shown()).toContain('[secret]');
      const everything = JSON.stringify([seen, shown(), cluster.scripts.map((one) => one.arguments)]);
      expect(everything).not.toContain(token.slice(0, 6));
    },
  );

  test('pairs are read with either separator and line end', async () => {
    const own = withCommand(['printf', String.raw`# Title\r\nrole:primary\r\nurl = http://a:1\n`], {
      as: 'pairs',
    });
    expect(
      await secondAnswer({ ...own, healthy: [{ 'own.role': 'primary', 'own.url': 'http://a:1' }] }),
    ).toMatchObject({ healthy: true });
  });

  test('output that may have been cut is not read', async () => {
    expect(await secondAnswer(withCommand(['printf', '%65536s', 'x']))).toMatchObject({ kind: 'silent' });
  });
});

describe('changes', () => {
  test('the marker is written on the leader, and read back with its plan', async () => {
    expect(await driver().saveSnapshot('plan-1', second, call())).toMatchObject({
      kind: 'done',
      result: { inspected: 'yes' },
    });
    expect(cluster.requests).toContain('10.0.0.1 PUT /marker');
    expect(await secondAnswer()).toMatchObject({ sentinel: 'readable', sentinelOf: 'plan-1' });
    expect(readdirSync(snapshots)).toEqual([`plan-1-${second}.snap`]);
  });

  test.each([
    ['truncated', -4, 'gzip'],
    ['empty', 0, 'gzip'],
    ['rejected by the command', -4, ['gzip', '-t', '{file}']],
  ])('a snapshot that is %s is bad, and discarded', async (_, end, inspect) => {
    cluster.snapshot = cluster.snapshot.subarray(0, end);
    const outcome = await driver({ snapshot: { get: '/snapshot', inspect } }).saveSnapshot(
      'plan-1',
      second,
      call(),
    );
    expect(outcome).toMatchObject({
      kind: 'done',
      result: { inspected: expect.not.stringMatching(/^yes$/) as string },
    });
    expect(readdirSync(snapshots)).toEqual([]);
  });

  test.each([
    ['copy', /^yes$/],
    ['other', /^exit code 1/],
  ])('a snapshot by command is inspected on the machine: %s', async (name, inspected) => {
    const snapshot = {
      run: ['touch', join(snapshots, 'copy')],
      inspect: ['test', '-e', join(snapshots, name)],
    };
    const outcome = await driver({ snapshot }).saveSnapshot('plan-1', second, call());
    expect(outcome).toMatchObject({ result: { inspected: expect.stringMatching(inspected) as string } });
  });

  test('leadership is handed over once, and only by the leader', async () => {
    expect(await driver().transferLeadership(first, third, call())).toMatchObject({ kind: 'done' });
    expect(await driver().transferLeadership(first, second, call())).toMatchObject({ kind: 'done' });
    expect(cluster.leader).toBe('10.0.0.3');
  });

  test('nothing is sent after the lease has expired', async () => {
    await driver().transferLeadership(first, third, { notAfter: Date.now() - 1 } as Call);
    expect(cluster.leader).toBe('10.0.0.1');
  });
});

test('adoption requires every companion of the description', () => {
  const companion = { process: 'ledger-watcher', openFile: '.' };
  expect(adoption({ companions: [companion] })?.companions).toEqual([{ ...companion, required: true }]);
});
