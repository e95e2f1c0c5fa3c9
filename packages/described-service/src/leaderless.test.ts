// @module-tag programs
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ObservationFocus } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { explainUnusedRows } from './members/explain.js';
import type { MemberTrace } from './members/query.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, ledger, LedgerCluster, nodes, token } from './test-support/ledger.js';

const [first, second] = nodes;
const lease = () => ({ token: 't', notAfter: connection.now() + 60_000 });
const leaderless = {
  ...Object.fromEntries(
    ['leader', 'voters', 'position', 'handOver', 'snapshot', 'electionTimeout'].map((key) => [
      key,
      undefined,
    ]),
  ),
  members: ledger.voters,
};

let cluster: LedgerCluster;
let connection: ClusterConnection;
let skippedMs: number;

beforeEach(async () => {
  cluster = new LedgerCluster();
  skippedMs = 0;
  connection = { ...(await cluster.connect()), now: () => Date.now() + skippedMs };
});
afterEach(() => cluster[Symbol.asyncDispose]());

const load = (changes: object) => described({ ...leaderless, ...changes });
const driver = (changes: object = {}, rules = rulesOf(load(changes))) =>
  describedService(load(changes)).driver({ connection, rules, snapshots: '' });
const answers = async (changes: object, focus?: ObservationFocus) =>
  (await driver(changes).look(nodes, focus)).members.map(({ answer }) => answer);
const sentTo = (request: string) =>
  cluster.requests.filter((one) => one.endsWith(request)).map((one) => one.split(' ')[0]);

describe('observing', () => {
  test('members may list each other by id, and only one of them may be down', async () => {
    const changes = { member: "status.id.split('.')[3]", members: ['[1, 3, 9]'] };
    const { members, groups } = await driver(changes).look(nodes);
    expect(members.map(({ answer }) => answer)).toMatchObject([
      { healthy: true, sees: [first, nodes[2], '9'], voters: [...nodes, '9'] },
      { healthy: false },
      { healthy: true },
    ]);
    expect(groups).toMatchObject([{ members: nodes, needs: 2 }]);
  });

  test('a member may list itself by a wildcard address', async () => {
    expect((await answers({ members: ["'0.0.0.0:2888'"] }))[1]).toMatchObject({ sees: [second] });
  });

  test('the run waits while members report different clusters', async () => {
    cluster.second = { cluster: 'c-2' };
    expect((await driver().look(nodes)).waitsFor).toHaveLength(1);
  });

  test.each(['3.9.3-c26634f, built on 2024', '3.9.3+ent', '3.9.3 (Debian)', '3.9.3.12'])(
    '%s is 3.9.3, except for a plan that has the suffix',
    async (version) => {
      cluster.second = { version };
      expect((await answers({}))[1]).toMatchObject({ version: '3.9.3' });
      const rules = rulesOf(load({}));
      const { plainVersions: _, ...traits } = rules.traits;
      expect((await driver({}, { ...rules, traits }).look(nodes)).members[1]?.answer).toMatchObject({
        version,
      });
    },
  );

  test('a position may be hexadecimal', async () => {
    cluster.second = { index: '0x10000000A' };
    expect((await answers({ ...ledger, members: undefined }))[1]).toMatchObject({
      appliedIndex: 2 ** 32 + 10,
    });
  });

  test('a node has the first role that holds, and none if a condition is unknown', async () => {
    cluster.second = { leader: undefined };
    expect(
      await answers({ roles: { idle: '!status.leader.startsWith(address)', active: 'status.ok' } }),
    ).toMatchObject([
      { role: { name: 'active', rank: 1 } },
      { kind: 'silent', because: expect.stringContaining('roles.idle') as string },
      { role: { name: 'idle', rank: 0 } },
    ]);
  });

  test('a shared call is sent once, avoids the current node, and goes to another member if it fails', async () => {
    cluster.marker = '{"value":"plan-1 written"}';
    const ask = {
      ...ledger.ask,
      all: { run: ['test', '{address}', '!=', '10.0.0.2'], as: 'text', shared: true },
    };
    expect(await answers({ ask }, { stopping: [first], returning: [] })).toMatchObject(
      nodes.map(() => ({ healthy: true })),
    );
    expect(cluster.scripts.map((script) => script.arguments?.[1])).toEqual(['10.0.0.2', '10.0.0.3']);
    const onlySecond = { ...ask, all: { ...ask.all, when: "address == '10.0.0.2'" } };
    expect(await answers({ ask: onlySecond })).toMatchObject(nodes.map(() => ({ kind: 'silent' })));
  });

  test('a run checks only its current node, and a plan warns of every node', async () => {
    cluster.marker = '{"value":"plan-1 written"}';
    const checklist = {
      ask: { more: { get: '/more' } },
      checks: [{ that: 'status.index > 40', otherwise: 'it lags', show: 'status.id' }],
    };
    const changes = { safeToStop: checklist, caughtUp: structuredClone(checklist) };
    const [stopping, returning] = await answers(changes, { stopping: [first], returning: [second] });
    expect(stopping).toMatchObject({
      stopBlockers: ['it lags: 10.0.0.1'],
      waitsFor: ['it has not been checked yet'],
    });
    expect(returning).toMatchObject({ waitsFor: ['it lags: 10.0.0.2'] });
    expect(returning).not.toHaveProperty('stopBlockers');
    expect([sentTo('/more').length, sentTo('/marker').toSorted()]).toEqual([2, ['10.0.0.1', '10.0.0.2']]);
    expect((await driver(changes).look(nodes)).cautions).toContain(
      `${second} is not safe to stop now: it lags: 10.0.0.2.`,
    );
    expect(driver(changes).rules.traits.checksStop).toBe(true);
  });

  // Safety rule: a check that cannot be made does not hold.
  test.each([
    [{ more: { run: ['false'] } }, 'status.ok', 'could not be checked'],
    [{}, 'status.absent != 1', 'it is unknown whether it lags'],
  ])('safeToStop blocks with %j and %s', async (ask, that, blocker) => {
    const [answer] = await answers({ safeToStop: { ask, checks: [{ that, otherwise: 'it lags' }] } });
    expect(answer).toMatchObject({ healthy: true, stopBlockers: [expect.stringContaining(blocker)] });
  });

  test('a healthy row that holds on no member is named', async () => {
    const traces: MemberTrace[] = [];
    const healthy = [{ 'status.id': 'nonsense' }, "status.id == '10.0.0.2'", 'status.ok'];
    await describedService(load({ healthy }), (trace) => traces.push(trace)).adoption?.health(connection);
    expect(explainUnusedRows(traces)).toEqual([
      expect.stringMatching(/^healthy row 1 holds on no member: status.id is/),
    ]);
  });

  test('the marker is written through a member for which `when` holds', async () => {
    const marker = { ...ledger.marker, write: { ...ledger.marker.write, when: "address == '10.0.0.3'" } };
    expect(await driver({ marker }).saveSnapshot('plan-1', first, lease())).toMatchObject({ kind: 'done' });
    expect(sentTo('PUT /marker')).toEqual(['10.0.0.3']);
    expect((await answers({ marker }))[0]).toMatchObject({ sentinelOf: 'plan-1' });
  });
});

describe('calls', () => {
  const sender = (call: object) => {
    const { sendCall } = driver({ beforeStop: { it: call } });
    return async (act: 'save' | 'send' | 'undo', more = {}, held = lease()) =>
      sendCall?.({ kind: 'service-call', name: 'it', node: second, act, ...more }, held);
  };
  const setting = (value: string) => ({
    shared: true,
    save: { get: '/setting', value },
    put: '/setting',
    json: { value: '{address}' },
    undo: { put: '/setting', json: { value: '{saved}' } },
  });

  test.each([null, 'all', '{port} "x"', 7, false])('the undo restores %j with its type', async (value) => {
    cluster.marker = JSON.stringify({ value });
    const send = sender(setting('answer.?value.orValue(null)'));
    const saved = await send('save');
    await send('send');
    expect([cluster.marker, sentTo('PUT /setting')]).toEqual(['{"value":"10.0.0.2"}', ['10.0.0.1']]);
    await send('undo', saved?.kind === 'done' ? saved.result : {});
    expect(JSON.parse(cluster.marker)).toEqual({ value });
  });

  test.each([
    [{}, 'no single value'],
    [{ value: token }, 'it has a secret'],
  ])('%j is not saved', async (answer, because) => {
    cluster.marker = JSON.stringify(answer);
    expect(await sender(setting('answer.value'))('save')).toMatchObject({
      because: expect.stringContaining(because) as string,
    });
  });

  test('a failing call is retried until its own timeout', async () => {
    const send = sender({ run: ['false'], timeout: '10m' });
    expect(await send('send')).toMatchObject({ kind: 'unknown' });
    skippedMs = 540_000;
    expect(await send('send')).toMatchObject({ kind: 'unknown' });
    skippedMs = 600_000;
    expect(await send('send')).toMatchObject({
      kind: 'refused',
      because: expect.stringMatching(/timeout: exit code 1/) as string,
    });
  });

  test('nothing is sent after the lease has expired, or to a node for which `when` does not hold', async () => {
    expect(await sender({ put: '/drain' })('send', {}, { token: 't', notAfter: 0 })).toMatchObject({
      kind: 'again',
    });
    expect(await sender({ put: '/drain', when: '!status.ok' })('send')).toMatchObject({ kind: 'done' });
    expect(sentTo('/drain')).toEqual([]);
  });

  test('an undo does not overtake a request that is still running', async () => {
    const answered: (string | undefined)[] = [];
    cluster.intercept = (response) => {
      const { url } = response.req;
      setTimeout(
        () => {
          answered.push(url);
          response.end('{}');
        },
        url === '/drain' ? 300 : 0,
      );
    };
    const send = sender({ put: '/drain', undo: { put: '/revive' } });
    const draining = send('send');
    await expect.poll(() => sentTo('/drain')).toHaveLength(1);
    await Promise.all([draining, send('undo')]);
    expect(answered.filter((url) => url !== '/status')).toEqual(['/drain', '/revive']);
  });

  test('an undo waits for a command that another process has left running, and input stays text', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'described-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'log');
    const call = {
      run: ['sh', '-c', 'echo begun >"$0"; sleep 0.5; echo drained >>"$0"', file],
      undo: { run: ['tee', '-a', file], input: `'$(id)' %s {address}` },
    };
    const draining = sender(call)('send');
    await vi.waitFor(() => readFileSync(file), 10_000);
    await Promise.all([sender(call)('undo'), draining]);
    expect(readFileSync(file, 'utf8')).toBe(`begun\ndrained\n'$(id)' %s 10.0.0.2`);
  });
});

test('only a file without otherPorts has all ports of its server searched', () => {
  const portsOf = (server: object) => describedService(load({ server })).adoption?.ports;
  expect(portsOf({ ...ledger.server, otherPorts: [] })).toHaveProperty('onlyUsual', true);
  expect(portsOf(ledger.server)).not.toHaveProperty('onlyUsual');
});

test('a finalization that times out has an unknown outcome, because it may have had an effect', async () => {
  const finalize = { done: 'status.ok', call: { run: ['sleep', 5], timeout: '1ms' }, change: 'convert' };
  const { finalization } = describedService(load({ finalize }));
  expect(await finalization?.apply(connection, '1.9.2', lease())).toMatchObject({ kind: 'unknown' });
});

test('finalizing rules out a rollback, and so does an unknown state', async () => {
  const finalize = {
    ask: { format: { get: '/format', shared: true } },
    done: 'format.level == series',
    call: { put: '/format', json: { level: '{series}' } },
    change: 'raise the format to {series}',
  };
  const changes = { finalize, rollbacks: ['1.8+ -> older'] };
  const { finalization } = describedService(load(changes));
  const assess = async (to = '1.8.0') => {
    const seen = await driver(changes).look(nodes);
    const back = driver(changes).rules.wayBack({ from: '1.9.2', to, spread: 'upgraded', facts: seen.facts });
    return [finalization?.pending(seen)?.change, back.kind];
  };
  expect(await assess()).toEqual(['raise the format to 1.9', 'refused']);
  cluster.marker = '{"level":"1.8"}';
  expect(await assess()).toEqual(['raise the format to 1.9', 'allowed']);
  expect(await assess('1.7.0')).toContain('refused');
  expect(await finalization?.apply(connection, '1.9.2', lease())).toMatchObject({ kind: 'done' });
  expect(await assess()).toEqual([undefined, 'refused']);
  expect(await assess('1.9.1')).toContain('allowed');
});
