import type { Plan } from '../plan/plan.js';
import type { World } from './world.js';

/**
 * Lists the problems after a finished run. Empty means: every node has one instance with the planned image, its volume and its address; all
 * members are voters; the guard is restored; no resource is left over; and no safety rule was ever violated.
 */
export function aftermath(world: World, plan: Plan): readonly string[] {
  const { cloud, service, sampler } = world;
  world.time.pass(4 * world.profile.stopMs);
  if (plan.strategy === 'group')
    return [...sampler.violations, ...listGroupProblems(world, () => plan.image.id)];
  const problems = [...sampler.violations];
  const expect = (holds: boolean, what: string): void => {
    if (!holds) problems.push(what);
  };
  for (const { name, volume, address } of plan.nodes) {
    const alive = [...cloud.machines.values()].filter(
      (one) => one.node === name && one.state !== 'terminated',
    );
    const [machine] = alive;
    expect(alive.length === 1, `${name} has ${String(alive.length)} instances`);
    const runs = machine?.root?.image;
    expect(runs === plan.image.id, `${name} runs ${runs ?? 'nothing'}`);
    const attachment = cloud.disks.get(volume)?.attachment;
    expect(
      attachment?.kind === 'attached' && attachment.instance === machine?.id,
      `${volume} is not attached to ${name}`,
    );
    expect(machine?.addresses.has(address) === true, `${name} lacks its address`);
    expect(service.isUp(name), `${name} is not up`);
  }
  expect(
    [...service.voters].sort().join() ===
      plan.nodes
        .map((node) => node.name)
        .sort()
        .join(),
    `voters: ${service.voters.join()}`,
  );
  expect(service.guard['cleanup'] === 'true', 'the guard was left on');
  const roots = [...world.roots.free.keys()];
  expect(roots.length === 0, `root volumes were left over: ${roots.join()}`);
  return problems;
}

/** Lists the problems of a group: it must have its sizes, and one voter in service for each node, with the image that `imageOf` expects. */
export function listGroupProblems(
  { cloud, service, group, nodes }: World,
  imageOf: (instance: string) => string,
): readonly string[] {
  const alive = [...cloud.machines.values()].filter(({ state }) => state !== 'terminated');
  const sizes = [group.min, group.desired, group.max, alive.length, service.voters.length];
  return [
    ...(sizes.every((size) => size === nodes.length) ? [] : [`sizes, instances and voters: ${sizes.join()}`]),
    ...alive.flatMap(({ id, node, image }) => {
      const lifecycle = group.instances.get(id)?.lifecycle ?? 'outside the group';
      if (lifecycle !== 'InService') return `${id} is ${lifecycle}`;
      if (image !== imageOf(id)) return `${id} runs ${image}`;
      return service.upVoters().includes(node) ? [] : `${node} is not a running voter`;
    }),
  ];
}

/** Counts the instances launched, or root volumes created, for a plan: one per node, unless one died. */
export function launchesOf(world: World, plan: Plan): number {
  if (plan.strategy === 'replace-root-volume')
    return world.roots.madeOf.filter((image) => image === plan.image.id).length;
  return [...world.cloud.machines.values()].filter(
    (one) =>
      one.image === plan.image.id &&
      one.templateVersion === plan.template.version &&
      !one.token.startsWith('established'),
  ).length;
}
