import { gather, planUpgrade, run } from '@moult/rolling-upgrade';
import type { PlanRequest } from '@moult/rolling-upgrade/internal';
import { aftermath, Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectSimulation } from './testing/simulated-upgrade.js';
import { createThrottledClients } from './testing/throttled-clients.js';

/** Resizes a cluster. With equal sizes, it replaces every node for a new launch template version, as a rotation does. */
async function change(from: number, to: number, isThrottled: boolean) {
  const settings = { pollMs: 2_000, passes: 2 };
  const scenario = new Scenario({ seed: 4, nodes: Math.max(from, to), established: from, settings });
  const { world, rules } = scenario;
  const throttled = new Set<string>();
  const ports = connectSimulation(scenario, (fakes) =>
    createThrottledClients(fakes, isThrottled ? throttled : null),
  );
  const release = scenario.release('1', from === to ? { template: { id: 'lt-kv', version: 2 } } : {});
  const intent: Pick<PlanRequest, 'intent' | 'resize'> =
    from === to ? { intent: 'upgrade' } : { intent: 'scale', resize: { from, to } };
  const observation = await gather(ports, { ...release, nodes: world.nodes.slice(0, from) });
  const planned = planUpgrade({ release, observation, rules, ...intent });
  if (planned.kind !== 'planned') throw new Error(`expected a plan: ${JSON.stringify(planned)}`);
  const { plan } = planned;
  const events = run(ports, { plan, holder: 'runner-1', stop: { wish: () => 'none' } });
  const steps: string[] = [];
  let next = await events.next();
  for (; next.done !== true; next = await events.next()) {
    const fact = next.value.kind === 'recorded' ? next.value.entry.fact : undefined;
    if (fact?.kind === 'step-passed') steps.push(`${fact.subject} ${fact.step}`);
  }
  const { machines, disks, snapshots } = world.cloud;
  const state = {
    end: next.value,
    problems: aftermath(world, { ...plan, nodes: plan.nodes.slice(0, to) }),
    steps: steps.sort(),
    machines: [...machines.values()]
      .map(({ node, state: now, templateVersion }) => `${node} ${String(templateVersion)} ${now}`)
      .sort(),
    volumes: [...disks.values()].map(({ id, attachment }) => `${id} ${attachment.kind}`).sort(),
    snapshots: snapshots.map(({ volume }) => volume).sort(),
  };
  return { state, throttled };
}

test.each<[name: string, from: number, to: number, actions: string[]]>([
  ['growing', 3, 5, ['RunInstances', 'AttachVolume', 'AssignPrivateIpAddresses', 'CreateTags']],
  ['shrinking', 5, 3, ['DetachVolume', 'TerminateInstances']],
  ['replacing all nodes', 3, 3, ['RunInstances', 'DetachVolume', 'CreateSnapshot', 'TerminateInstances']],
])(
  '%s ends the same if every call to EC2 and S3 is throttled',
  { timeout: 60_000 },
  async (_, from, to, actions) => {
    // The SDK's pause before a retry is a random share of its limit.
    const random = vi.spyOn(Math, 'random').mockReturnValue(0);
    onTestFinished(() => random.mockRestore());
    const calm = await change(from, to, false);
    expect(calm.state).toMatchObject({ end: { kind: 'finished', outcome: 'done' }, problems: [] });
    const busy = await change(from, to, true);
    expect(busy.state).toEqual(calm.state);
    expect([...busy.throttled]).toEqual(
      expect.arrayContaining([...actions, 'DescribeInstances', 'GetObject', 'PutObject']),
    );
  },
);
