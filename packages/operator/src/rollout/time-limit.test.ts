import { consul } from '@moult/consul-probe/service';
import { memberDeadlineMs } from '@moult/member-probe/internal';
import type { ObservedMember } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { ClusterConnection } from '@moult/service';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import * as connections from '../provisioned/engine/open-cluster.js';
import { createCluster } from '../testing/troubled-cluster.js';
import { MemberInspector } from './diagnosis/member-inspector.js';
import { DeadlineExtension, type ExtensiblePorts, observeUntilHealthy } from './observe-until-healthy.js';
import { TimeLimit } from './time-limit.js';

/** The share of the promised 15 s that members may take. The rest is for the start of the process, and for AWS. */
const allowanceMs = 11_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const sleep = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));

interface Hanging {
  readonly memberMs: number;
  readonly hung: number;
  /** How many queries in sequence each hung member lets time out. */
  readonly rounds?: number;
  /** Replaces the deadline that the connection prescribes. */
  readonly ownDeadlineMs?: number;
  /** The round trip, which is known only after the first second. */
  readonly roundTripMs?: number;
  /** How long SSM takes to return the secrets, which every query needs. */
  readonly secretsMs?: number;
}

/** Makes the queries of `status` to five members, of which the first ones let every query and script time out. */
async function queryAsStatus(hanging: Hanging) {
  const { memberMs, hung, rounds = 1, ownDeadlineMs, roundTripMs = 0, secretsMs } = hanging;
  const scenario = new Scenario({ seed: 1, nodes: 5 });
  const { cloud, guests, service } = await scenario.observe();
  const [deadlines, timeLimit] = [new DeadlineExtension(), new TimeLimit()];
  const run = (_: string, script: { deadlineMs: number }) =>
    sleep(script.deadlineMs).then(() => Promise.reject(new Error('timeout')));
  const began = Date.now();
  const unlimited = {
    roundTripMs: () => (Date.now() - began < 1_000 ? 0 : roundTripMs),
    memberMs,
    extraMs: deadlines.extraMs,
    run,
    secrets: () => (secretsMs === undefined ? Promise.resolve() : sleep(secretsMs)).then(() => new Map()),
  };
  const connection = timeLimit.apply(unlimited as unknown as ClusterConnection, consul);
  const query = async (member: ObservedMember, at: number): Promise<ObservedMember> => {
    await connection.secrets();
    if (at >= hung) return member;
    for (let round = 0; round < rounds; round += 1)
      await sleep(ownDeadlineMs ?? memberDeadlineMs(connection));
    return { ...member, answer: { kind: 'silent', because: 'timeout' } };
  };
  const ports: ExtensiblePorts = {
    clock: { now: Date.now, sleep },
    eyes: { cloud: () => Promise.resolve(cloud), guests: () => Promise.resolve(guests) },
    driver: { look: async () => ({ ...service, members: await Promise.all(service.members.map(query)) }) },
    inspect: new MemberInspector(consul, connection).inspect,
    deadlines,
    timeLimit,
  };
  const querying = (async () => {
    const seen = await observeUntilHealthy(ports, scenario.release('1'));
    // The state of a finalization needs an observation too.
    await observeUntilHealthy(ports, scenario.release('1'), 1);
    const answering = seen.service.members.filter(({ answer }) => answer.kind === 'answered').length;
    return { tookMs: Date.now() - began, answering, remainingMs: timeLimit.remainingMs() };
  })();
  await vi.runAllTimersAsync();
  return querying;
}

test.each<Hanging>([
  { memberMs: 2_000, hung: 1 },
  { memberMs: 2_000, hung: 5 },
  { memberMs: 30_000, hung: 2 },
  { memberMs: 30_000, hung: 4, rounds: 3 },
])(
  'status waits for one memberMs and a fixed time, and keeps the answers that it gets: %j',
  async (hanging) => {
    const { tookMs, answering } = await queryAsStatus(hanging);
    expect(tookMs).toBeGreaterThanOrEqual(hanging.memberMs);
    expect(tookMs).toBeLessThanOrEqual(hanging.memberMs + allowanceMs);
    expect(answering).toBe(5 - hanging.hung);
  },
);

test('status does not wait for a driver that ignores the limit', async () => {
  const { tookMs } = await queryAsStatus({ memberMs: 2_000, hung: 1, ownDeadlineMs: 100_000 });
  expect(tookMs).toBeLessThanOrEqual(2_000 + allowanceMs);
});

test('a round trip that is measured after the first query extends the limit', async () => {
  const distant = { memberMs: 2_000, hung: 1, ownDeadlineMs: 15_000, roundTripMs: 300 };
  expect(await queryAsStatus(distant)).toMatchObject({ answering: 4 });
});

test('slow calls to AWS do not make healthy members unreachable', async () => {
  expect(await queryAsStatus({ memberMs: 2_000, hung: 1, secretsMs: 12_000 })).toMatchObject({
    answering: 4,
  });
});

test('the checks of a healthy cluster keep their own deadlines', async () => {
  expect(await queryAsStatus({ memberMs: 2_000, hung: 0 })).toMatchObject({
    tookMs: 0,
    remainingMs: Infinity,
  });
});

test('every connection of the command status has the same time limit', async () => {
  vi.useRealTimers();
  const { operator } = createCluster();
  await operator.run('status');
  const limits = vi.mocked(connections.openForObservation).mock.calls.map(([{ timeLimit }]) => timeLimit);
  expect([...new Set(limits)]).toEqual([expect.any(TimeLimit)]);
});
