import { describe, expect, test } from 'vitest';
import { type Breakage, breakNode, recreateVolumes } from '../simulator/breakage.js';
import { Scenario } from '../simulator/scenario.js';
import { simRules } from '../simulator/sim-rules.js';
import { parsePlan } from './json.js';
import type { Planned } from './plan-upgrade.js';
import { printPlan } from './print.js';

function broken(faults: Record<string, Breakage>, setup = {}): Scenario {
  const scenario = new Scenario({ seed: 1, nodes: 3, ...setup });
  for (const [node, how] of Object.entries(faults)) breakNode(scenario, node, how);
  return scenario;
}

const heal = (scenario: Scenario, version = '1') => scenario.plan('heal', scenario.release(version));
const replace = (scenario: Scenario, nodes: string[], rebuild = false) =>
  scenario.plan('heal', scenario.release('1'), { nodes, rebuild });
const refusals = (planned: Planned) =>
  planned.kind === 'refused' ? planned.refusals.map(({ kind }) => kind) : [];
const running = ({ world }: Scenario, node: string) =>
  [...world.cloud.machines.values()].filter((one) => one.node === node && one.state === 'running');

function planOf(planned: Planned) {
  if (planned.kind !== 'planned') throw new Error(JSON.stringify(planned));
  return planned.plan;
}

async function finish(scenario: Scenario, planned: Planned): Promise<void> {
  expect(await scenario.runToEnd(planOf(planned))).toMatchObject({ kind: 'finished', outcome: 'done' });
}

describe('a repair that takes no member down', () => {
  test.each(['terminated', 'stopped', 'service-stopped'] as const)(
    'recovers two %s nodes without bootstrapping a cluster, and leaves the survivor alone',
    async (how) => {
      const scenario = broken({ 'kv-2': how, 'kv-3': how });
      const survivor = running(scenario, 'kv-1');
      const planned = await heal(scenario);
      expect(parsePlan(JSON.stringify(planOf(planned)))).toEqual(planOf(planned));
      await finish(scenario, planned);
      expect(running(scenario, 'kv-1')).toEqual(survivor);
      expect(running(scenario, 'kv-2').map(({ mode }) => mode)).toEqual(['rejoin']);
      expect((await heal(scenario)).kind).toBe('nothing-to-do');
    },
  );

  test('does not replace unreachable instances, whose members may serve clients', async () => {
    const scenario = broken({ 'kv-2': 'frozen', 'kv-3': 'frozen' });
    expect(refusals(await replace(scenario, ['kv-2', 'kv-3']))).toEqual(['unhealthy-beyond-tolerance']);
  });

  test('is never an upgrade', async () => {
    const scenario = broken({ 'kv-2': 'terminated', 'kv-3': 'terminated' });
    expect(refusals(await scenario.plan('upgrade', scenario.release('2')))).toContain(
      'unhealthy-beyond-tolerance',
    );
  });

  test('goes ahead under an alarm that makes every member unhealthy', async () => {
    const scenario = broken({ 'kv-2': 'stopped' });
    scenario.world.service.unsafe = [{ node: 'kv-1', setting: 'alarm', value: 'NOSPACE', because: 'full' }];
    scenario.world.service.sickImages.add('ami-1');
    await finish(scenario, await heal(scenario));
    expect(scenario.world.service.upVoters()).toHaveLength(3);
  });

  test('does not stop a member that has come back since the plan', async () => {
    const scenario = broken({ 'kv-2': 'service-stopped', 'kv-3': 'service-stopped' });
    const plan = planOf(await replace(scenario, ['kv-2']));
    const [old] = running(scenario, 'kv-2');
    Object.assign(old ?? {}, { service: 'running' });
    expect((await scenario.runToEnd(plan)).kind).toBe('halted');
    expect(old?.service).toBe('running');
  });

  test('never starts a version that cannot read the data', async () => {
    const rules = { ...simRules(), wayBack: () => ({ kind: 'refused', because: 'one way' }) };
    const scenario = broken({ 'kv-2': 'terminated' }, { rules });
    const { cloud } = scenario.world;
    cloud.addDisk(Object.assign(cloud.disks.get('vol-2') ?? ({} as never), { marks: { version: '2' } }));
    expect(refusals(await heal(scenario))).toEqual(['no-way-back']);
  });
});

describe('an aborted first creation', () => {
  async function halfCreated(marks: object): Promise<Scenario> {
    const scenario = new Scenario({ seed: 1, nodes: 3, running: 'nothing' });
    const { cloud } = scenario.world;
    for (const disk of cloud.disks.values()) cloud.addDisk(Object.assign(disk, { marks }));
    const plan = await scenario.mustPlan('create', '1');
    const end = await scenario.runOnce(plan, scenario.hands(), () => {
      cloud.shortOfCapacity = cloud.machines.size > 0 ? 1 : 0;
    });
    expect(end.kind).toBe('halted');
    await scenario.ask('abort', 'no capacity');
    await scenario.runToEnd(plan);
    cloud.shortOfCapacity = 0;
    return scenario;
  }

  test('is finished by the next one', async () => {
    const scenario = await halfCreated({ founding: true });
    await finish(scenario, await heal(scenario));
    expect(scenario.world.service.upVoters()).toHaveLength(3);
  });

  test('is not assumed of blank volumes that may have replaced lost ones', async () => {
    expect((await heal(await halfCreated({}))).kind).toBe('refused');
  });
});

describe('replacing named nodes', () => {
  test('changes only them, the leader included', async () => {
    const scenario = broken({});
    const others = [running(scenario, 'kv-1'), running(scenario, 'kv-2')];
    await finish(scenario, await replace(scenario, ['kv-3']));
    expect([running(scenario, 'kv-1'), running(scenario, 'kv-2')]).toEqual(others);
    expect(running(scenario, 'kv-3').map(({ id }) => id)).toEqual(['i-004']);
  });

  test('takes no healthy node down while another is out', async () => {
    const scenario = broken({ 'kv-2': 'frozen' }, { nodes: 5 });
    expect(refusals(await replace(scenario, ['kv-1']))).toEqual(['other-node-out']);
  });
});

describe('a node that has lost its data', () => {
  const losses = ['volume-deleted', 'directory-emptied', 'volume-from-snapshot'] as const;

  test.each(losses)('%s: only a rebuild recovers it, wherever the runner is killed', async (how) => {
    for (let touch = 1; touch < 200; touch += 7) {
      const scenario = broken({ 'kv-2': how }, { strategy: touch % 2 === 0 ? 'swap' : 'replace' });
      recreateVolumes(scenario, ['kv-2']);
      expect(refusals(await heal(scenario))).toEqual(['data-lost']);
      const plan = planOf(await replace(scenario, ['kv-2']));
      const { cloud, service } = scenario.world;
      const end = await scenario.runToEnd(plan, [{ killAt: { touch, when: 'after' } }], () => {
        const hasAddress = running(scenario, 'kv-2').some(
          ({ id, addresses }) => id > 'i-003' && addresses.size > 0,
        );
        if (hasAddress) expect(scenario.world.effects.get('rebuild-member')).toBeGreaterThan(0);
      });
      expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
      expect(cloud.disks.get('vol-2')?.damage).toBeUndefined();
      expect(service.upVoters()).toHaveLength(3);
    }
  });

  test('is not rebuilt without a quorum of the others', async () => {
    const scenario = broken({ 'kv-2': 'directory-emptied', 'kv-3': 'terminated' });
    expect(refusals(await replace(scenario, ['kv-2']))).toContain('no-quorum');
  });

  test('keeps its data if the quorum is lost after the plan', async () => {
    const scenario = broken({ 'kv-2': 'volume-from-snapshot' });
    const plan = planOf(await replace(scenario, ['kv-2']));
    const end = await scenario.runOnce(plan, scenario.hands(), () => {
      if (scenario.world.effects.has('attach-volume')) scenario.world.lose('kv-1');
    });
    expect(end.kind).toBe('halted');
    expect(scenario.world.effects.has('rebuild-member')).toBe(false);
  });

  test('stays down when a destroyed cluster is created again', async () => {
    const scenario = broken({ 'kv-1': 'terminated', 'kv-2': 'volume-from-snapshot', 'kv-3': 'terminated' });
    await finish(scenario, await scenario.plan('create', scenario.release('1')));
    expect(scenario.world.service.upVoters()).toEqual(['kv-1', 'kv-3']);
  });
});

test('the printed plan calls it a repair', async () => {
  const planned = await heal(broken({ 'kv-2': 'terminated' }));
  expect(printPlan(planOf(planned))).toMatch(/^repair sim\/kv with infra-v1: /);
});
