import type { Observation, Plan } from '@moult/rolling-upgrade/internal';
import { findImageBefore, type PlanNames } from '../messages/plan-lines.js';
import { readSystem } from './report/image-facts.js';
import type { Deployment } from './managed-cluster.js';

/** Reads the operating systems of a plan's images. They are only printed, so that the plan's hash does not depend on them. */
export async function readPlanNames(
  { report, roleNames }: Deployment,
  plan: Plan,
  seen: Observation,
): Promise<PlanNames> {
  const ids = new Set([plan.image.id, ...plan.moves.flatMap((move) => findImageBefore(move, seen) ?? [])]);
  const systems = new Map<string, string>();
  await Promise.all(
    [...ids].map(async (id) => {
      const system = await readSystem(report.ec2, id);
      if (system !== null) systems.set(id, system);
    }),
  );
  return { systems, roles: roleNames };
}
