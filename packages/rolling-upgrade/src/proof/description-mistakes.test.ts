import { describe, expect, test } from 'vitest';
import type { ObservedMember, ObservedService } from '../model/observation.js';
import type { MemberProblem } from '../model/problem.js';
import type { ServiceTraits } from '../plan/plan.js';
import { ringRules, Scenario } from '../simulator/index.js';
import { createCluster, type DescribedCluster } from '../test-support/described-cluster.js';

/** Changes an observation. `ageMs` is the time since the first one in which all members have answered. */
type Change = (seen: ObservedService, ageMs: number) => ObservedService;

/** Creates a cluster whose observations are changed. Returns the run's end, its waits, and the age of the members by then. */
async function create(change: Change, traits: Partial<ServiceTraits> = {}) {
  const base = ringRules();
  const rules = { ...base, traits: { ...base.traits, ...traits } };
  const scenario = new Scenario({ seed: 7, nodes: 3, running: 'nothing', rules });
  const { time } = scenario.world;
  const plan = await scenario.mustPlan('create', '1');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const observe = driver.look.bind(driver);
  let since: number | undefined;
  const look: typeof observe = async (...given) => {
    const seen = await observe(...given);
    if (seen.members.every(({ answer }) => answer.kind === 'answered')) since ??= time.now;
    return change(seen, time.now - (since ?? time.now));
  };
  Object.assign(driver, { look });
  const waits = new Set<string>();
  const end = await scenario.runOnce(plan, hands, (event) => {
    if (event.kind === 'waiting')
      for (const { says } of event.waits.flatMap((wait) => wait.for)) waits.add(says);
  });
  return { end, waits: [...waits], tookMs: time.now - (since ?? 0) };
}

/** Replaces the answers of the members that have started. */
function replaceAnswers(
  forMs: number,
  answer: (node: string, ageMs: number) => ObservedMember['answer'] | false,
): Change {
  return (seen, ageMs) => {
    const replace = (one: ObservedMember): ObservedMember =>
      one.answer.kind === 'answered' ? { ...one, answer: answer(one.node, ageMs) || one.answer } : one;
    return ageMs < forMs ? { ...seen, members: seen.members.map(replace) } : seen;
  };
}

const haltedFor = (text: string) => ({ halt: { because: expect.stringContaining(text) as unknown } });
const silent = { kind: 'silent', because: 'timeout' } as const;

describe('a path without a value', () => {
  const because = 'kv.moult.yaml: version: status.release has no value';
  const unfit = { kind: 'silent', because, isUnfit: true } as const;
  const cause = `kv-1: its answer does not fit the description: ${because}`;

  test.each([
    [{ electionTimeoutMs: 2_000 }, 4_000],
    [{ electionTimeoutMs: 2_000, queryMs: 30_000 }, 4_000],
    [{}, 8_000],
  ])('halts a creation with %j within 30 s of two election timeouts', async (traits, certainMs) => {
    const { end, waits, tookMs } = await create(
      replaceAnswers(Infinity, () => unfit),
      traits,
    );
    expect(waits).toContain(cause);
    expect(end).toMatchObject(haltedFor(cause));
    expect(end).toHaveProperty('halt.next.0.when', expect.stringContaining('correct the description'));
    expect(tookMs - certainMs).toBeLessThan(30_000);
  });

  test.each([
    ['a long election', { electionTimeoutMs: 12_000 }, 3, 30_000],
    ['a service with slow queries', { queryMs: 30_000 }, 3, 65_000],
    ['some members', {}, 2, 120_000],
  ])('is outwaited for %s', async (_, traits, count, forMs) => {
    const change = replaceAnswers(forMs, (node) => Number(node.at(-1)) <= count && unfit);
    expect((await create(change, traits)).end).toMatchObject({ outcome: 'done' });
  });

  test('gets its whole time after a crash', async () => {
    const crashing = { ...silent, problems: [{ kind: 'crashing', message: 'it fails' }] } as const;
    const change = replaceAnswers(30_000, (_, ageMs) => (ageMs < 15_000 ? crashing : unfit));
    expect((await create(change)).end).toMatchObject({ outcome: 'done' });
  });

  test('halts a creation whose members answer, but cannot become healthy', async () => {
    const { end, tookMs } = await create((seen) => ({
      ...seen,
      members: seen.members.map((one) => ({ ...one, answer: { ...one.answer, healthy: false } })),
      missingPath: { because, blocks: 'start' },
    }));
    expect(end).toMatchObject(haltedFor(cause));
    expect(tookMs).toBeLessThan(38_000);
  });

  /** Reports the path as missing while a member is held up, which lasts two minutes from when `begins` first holds. */
  function holdUp(
    blocks: 'catch-up' | 'start' | 'stop',
    begins: (cluster: DescribedCluster) => boolean,
  ): DescribedCluster {
    const cluster = createCluster();
    const { time, ring, service } = cluster.world;
    let since = Infinity;
    const isHeldUp = (): boolean => time.now >= since && time.now < since + 120_000;
    const reason = blocks === 'stop' ? { stopBlockers: ['unknown'] } : { waitsFor: ['unknown'] };
    cluster.report = () => (isHeldUp() ? reason : {});
    const source = ring ?? service;
    const observe = source.look.bind(source);
    source.look = (names) => {
      if (begins(cluster)) since = Math.min(since, time.now);
      return { ...observe(names), ...(isHeldUp() && { missingPath: { because, blocks } }) };
    };
    return cluster;
  }

  test('halts an upgrade before its first stop', async () => {
    const cluster = holdUp('stop', ({ log }) => log.includes('send balancer'));
    expect(await cluster.upgrade()).toMatchObject(haltedFor(cause));
    expect(cluster.world.effects.has('stop-service')).toBe(false);
  });

  test('halts an upgrade whose replaced member cannot show that it has caught up', async () => {
    const cluster = holdUp('catch-up', ({ log }) => log.includes('send warm kv-1'));
    const end = await cluster.upgrade();
    expect(end).toMatchObject(haltedFor(cause));
    expect(end).toHaveProperty('halt.next.0.when', expect.stringContaining('correct the description'));
  });

  /** Upgrades a cluster whose members read no marker until `forMs` after its write. */
  async function hideMarker(forMs: number) {
    const cluster = createCluster(2, ringRules(), { settings: { pollMs: 1_000 } });
    const { scenario, world } = cluster;
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    const { driver } = hands.ports;
    const observe = driver.look.bind(driver);
    let writtenAt = Infinity;
    const look: typeof observe = async (...given) => {
      const seen = await observe(...given);
      if (world.effects.has('save-snapshot')) writtenAt = Math.min(writtenAt, world.time.now);
      if (world.time.now >= writtenAt + forMs) return seen;
      const members = seen.members.map((one) => ({
        ...one,
        answer: { ...one.answer, sentinel: 'unread' as const },
      }));
      return { ...seen, members, missingPath: { because, blocks: 'marker' } };
    };
    Object.assign(driver, { look });
    const end = await scenario.runOnce(plan, hands);
    return { end, world, tookMs: world.time.now - writtenAt };
  }

  test('halts an upgrade whose marker no member reads, before its first stop', async () => {
    const { end, world, tookMs } = await hideMarker(Infinity);
    expect(end).toMatchObject(haltedFor(cause));
    expect(tookMs).toBeLessThan(38_000);
    expect(world.effects.has('stop-service')).toBe(false);
  });

  test('is outwaited for a marker, whose time begins with its write', async () => {
    expect((await hideMarker(10_000)).end).toMatchObject({ outcome: 'done' });
  });

  test.each([
    ['start', 'send warm kv-1'],
    ['stop', 'send warm kv-1'],
    ['stop', 'send drain kv-1'],
  ] as const)('is outwaited if it blocks a %s after the request %s', async (blocks, request) => {
    const cluster = holdUp(blocks, ({ log }) => log.includes(request));
    expect(await cluster.upgrade()).toMatchObject({ outcome: 'done' });
  });
});

describe('two members that keep exiting beside a silent one', () => {
  const described = { descriptionDigest: 'digest' };

  function crash(forMs: number, everyMs: number, problems: readonly MemberProblem[] = []): Change {
    return replaceAnswers(forMs, (node, ageMs) => {
      const restarts = 50 + Math.floor(ageMs / everyMs);
      const own = [{ kind: 'crashing', message: 'it fails', restarts }] as const;
      return { ...silent, problems: node === 'kv-1' ? problems : own };
    });
  }

  test.each([2_000, 60_000])('halt a creation after three exits, %i ms apart', async (everyMs) => {
    const { end, tookMs } = await create(crash(Infinity, everyMs), described);
    expect(end).toMatchObject(haltedFor('kv-2: it fails'));
    expect(tookMs - 3 * everyMs).toBeLessThan(30_000);
  });

  test.each([
    ['two exits', crash(170_000, 60_000)],
    ['a short loop', crash(15_000, 2_000)],
    ['a peer that is starting', crash(170_000, 2_000, [{ kind: 'catching-up', message: 'it is starting' }])],
  ])('are outwaited after %s', async (_, change) => {
    expect((await create(change, described)).end).toMatchObject({ outcome: 'done' });
  });

  test('are outwaited in a built-in service', async () => {
    expect((await create(crash(170_000, 2_000))).end).toMatchObject({ outcome: 'done' });
  });

  test('halt a creation at their third exit if that peer has failed too', async () => {
    const change = crash(Infinity, 2_000, [{ kind: 'crashing', message: 'it fails' }]);
    const { end, tookMs } = await create(change, described);
    expect(end).toMatchObject(haltedFor('kv-2: it fails'));
    expect(tookMs).toBeLessThan(12_000);
  });
});

describe('a drain', () => {
  const source = 'kv.moult.yaml: beforeStop.drain';

  /** Upgrades a cluster in which the drain silences kv-1 for some time. Returns the end, and the time since the drain. */
  async function drain(forMs: number, traits: Partial<ServiceTraits> = {}, isReachable = true) {
    const rules = { ...ringRules(), sources: { calls: { drain: source } } };
    const cluster = createCluster(2, rules, { settings: { pollMs: 1_000 } });
    const { scenario, world } = cluster;
    Object.assign(scenario.rules.traits, traits);
    let since = Infinity;
    const isSilent = (): boolean => cluster.settings.has('drain kv-1') && world.time.now < since + forMs;
    cluster.answer = (request) => {
      if (request === 'send drain kv-1') since = world.time.now;
      return undefined;
    };
    cluster.report = (node) => (node === 'kv-1' && isSilent() ? 'silent' : {});
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    const { eyes } = hands.ports;
    const observe = eyes.guests.bind(eyes);
    const guests: typeof observe = async (...given) =>
      (await observe(...given)).map((one) => (isSilent() && !isReachable ? { ...one, answer: silent } : one));
    Object.assign(eyes, { guests });
    const end = await scenario.runOnce(plan, hands);
    return { cluster, end, tookMs: world.time.now - since };
  }

  const withoutUndo = { calls: [{ name: 'drain', point: 'before-stop', timeoutMs: 60_000 }] } as const;

  test.each([
    [{}, true],
    [withoutUndo, false],
  ])('that silences its member halts the run within 30 s: %j', async (traits, isUndone) => {
    const { cluster, end, tookMs } = await drain(Infinity, traits);
    expect(end).toMatchObject(haltedFor(`stopped answering after the call "drain" (${source})`));
    expect(tookMs).toBeLessThan(30_000);
    expect(cluster.log.includes('undo drain kv-1')).toBe(isUndone);
    expect(cluster.world.effects.has('stop-service')).toBe(false);
  });

  test.each([
    ['a short silence', 10_000, {}, true],
    ['one slow query', 25_000, { queryMs: 15_000 }, true],
    ['an unreachable instance', 50_000, {}, false],
  ])('may be followed by %s', async (_, forMs, traits, isReachable) => {
    expect((await drain(forMs, traits, isReachable)).end).toMatchObject({ outcome: 'done' });
  });
});
