import { describe, expect, test } from 'vitest';
import type { ImageCheck } from '../model/image-check.js';
import type { Plan } from '../plan/plan.js';
import { Scenario, type Setup, simRules } from '../simulator/index.js';

const has: ImageCheck = { requirements: [{ name: 'library vector' }] };
const lacks: ImageCheck = { requirements: [{ name: 'library vector', problem: 'no such file' }] };
const finished = { kind: 'finished', outcome: 'done' };
const onlyIn = (bad: string) => (version: string) => (version === bad ? lacks : has);

/** Three nodes, led by kv-3. `check` gives the result of a member's image from its version. */
function cluster(setup: Partial<Setup> = {}) {
  const rules = {
    ...(setup.rules ?? simRules()),
    versionPath: () => ({ kind: 'allowed' }) as const,
    wayBack: () => ({ kind: 'allowed' }) as const,
  };
  const scenario = new Scenario({ seed: 1, nodes: 3, ...setup, rules });
  const versionOf = (node: string): string => {
    const answer = scenario.world.service.look([node]).members[0]?.answer;
    return answer?.kind === 'answered' ? answer.version : 'down';
  };
  const run = (plan: Plan | null, check: (version: string, node: string) => ImageCheck) => {
    const hands = scenario.hands();
    Object.assign(hands.ports.driver, {
      checkImage: (node: string) => Promise.resolve(check(versionOf(node), node)),
    });
    return scenario.runOnce(plan, hands);
  };
  return {
    scenario,
    run,
    versions: () => ['kv-1', 'kv-2', 'kv-3'].map(versionOf),
    journal: async () => JSON.stringify(await scenario.world.journal.read(0)),
    upgrade: async (check: Parameters<typeof run>[1]) => run(await scenario.mustPlan('upgrade', '2'), check),
    abort: async () => {
      await scenario.ask('abort', 'the image is incomplete');
      expect(await run(null, onlyIn('2'))).toMatchObject({ outcome: 'aborted' });
    },
  };
}

describe.each(['swap', 'replace-root-volume'] as const)('with %s', (strategy) => {
  test('an image that lacks what the data needs halts at the canary', async () => {
    const { upgrade, versions, scenario } = cluster({ strategy });
    expect(await upgrade(onlyIn('2'))).toMatchObject({
      halt: {
        subject: 'kv-1',
        step: 'prove',
        because: expect.stringMatching(/library vector.*no such file/) as string,
      },
    });
    expect([...versions(), scenario.world.service.leader]).toEqual(['2', '1', '1', 'kv-3']);
  });

  test.each([
    ['rollback', '1'],
    ['upgrade', '3'],
  ] as const)('the halt is cured by a %s to %s', async (intent, version) => {
    const { upgrade, abort, run, versions, scenario } = cluster({ strategy });
    await upgrade(onlyIn('2'));
    await abort();
    expect(await run(await scenario.mustPlan(intent, version), onlyIn('2'))).toMatchObject(finished);
    expect(versions()).toEqual([version, version, version]);
  });
});

test('a resumed run checks the node again, and then the next one', async () => {
  const { upgrade, run, scenario } = cluster();
  await upgrade(onlyIn('2'));
  await scenario.ask('resume', 'installed by hand');
  const end = await run(null, (version, node) => (node === 'kv-1' ? has : onlyIn('2')(version)));
  expect(end).toMatchObject({ halt: { subject: 'kv-2', step: 'prove' } });
});

test.each(['transfer', 'election'] as const)(
  'the leader stays (%s) if earlier runs have left its peers on an incomplete image',
  async (leadership) => {
    const { upgrade, abort, versions, scenario } = cluster({
      strategy: 'replace-root-volume',
      rules: simRules({ leadership }),
    });
    for (const subject of ['kv-1', 'kv-2']) {
      expect(await upgrade(onlyIn('2'))).toMatchObject({ halt: { subject } });
      await abort();
    }
    expect(await upgrade(onlyIn('2'))).toMatchObject({ halt: { subject: 'kv-3', step: 'hand-over' } });
    expect([...versions(), scenario.world.service.leader]).toEqual(['2', '2', '1', 'kv-3']);
  },
);

test('a lack that every member had before is a warning', async () => {
  const { upgrade, journal } = cluster();
  expect(await upgrade(() => lacks)).toMatchObject(finished);
  expect(await journal()).toContain('every member lacks library vector');
});

test('a denied check is journaled as unproved', async () => {
  const { upgrade, journal } = cluster();
  expect(await upgrade(() => ({ requirements: [], unproved: ['the audit files'] }))).toMatchObject(finished);
  expect(await journal()).toContain('unproved: the audit files');
});

test.each(['kv-1', 'kv-3'])('a failed check of %s proves nothing', async (failing) => {
  const end = await cluster().upgrade((_, node) => {
    if (node === failing) throw new Error('timeout');
    return lacks;
  });
  expect(end).toMatchObject({
    halt: { subject: 'kv-1', evidence: [{ kind: 'not-yet', on: 'image-fits-data' }] },
  });
});

test('a failed check is repeated', async () => {
  let calls = 0;
  const end = await cluster().upgrade(() => {
    if ((calls += 1) < 3) throw new Error('timeout');
    return has;
  });
  expect(end).toMatchObject(finished);
});

test.each(['heal', 'upgrade'] as const)(
  'a repair by %s brings its node back with a warning',
  async (intent) => {
    const { run, scenario, journal } = cluster();
    scenario.world.lose('kv-1');
    const end = await run(await scenario.mustPlan(intent, '1'), (_, node) => (node === 'kv-1' ? lacks : has));
    expect(end).toMatchObject(finished);
    expect(await journal()).toContain('warning: the image of kv-1 lacks');
  },
);

test('a rollback to an image that the data has outgrown halts before the leader', async () => {
  const { run, scenario } = cluster({ running: '2' });
  const end = await run(await scenario.mustPlan('rollback', '1'), onlyIn('1'));
  expect(end).toMatchObject({ halt: { subject: 'kv-3', step: 'hand-over' } });
});

test.each([
  [{ kind: 'allowed' }, ['rollback', 'resume', 'abort']],
  [{ kind: 'refused', because: 'no downgrade' }, ['abort', 'resume']],
])('the halt advises a rollback only if the downgrade is possible: %j', async (ruling, commands) => {
  const { upgrade, scenario } = cluster({ strategy: 'replace-root-volume' });
  Object.assign(scenario.rules, { wayBack: () => ruling });
  expect(await upgrade(onlyIn('2'))).toMatchObject({
    halt: { next: commands.map((command) => ({ command })) },
  });
});
