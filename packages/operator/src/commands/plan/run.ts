import { withManagedAdopted } from '../../adopted/with-managed.js';
import { withAdoptedChange } from '../apply/adopted-change.js';
import { type Change, planChange } from '../apply/plan-and-apply.js';
import { readProvisionedChange } from '../apply/provisioned-change.js';
import { readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { planCluster } from '../../rollout/plan.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest, PlanWithBasis } from './index.js';

/** Plans the change to the definition, or the upgrade to the release. */
export async function runProvisioned(
  { definition, session }: OpenProvisioned,
  request: CommandRequest,
): Promise<PlanWithBasis> {
  if (definition === null) return planCluster(await readProvisioned(session));
  return planWithBasis(await readProvisionedChange(definition, session), request);
}

/** Plans the upgrade to the image of the definition, or to that of the request. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<PlanWithBasis> {
  const { definition } = adopted;
  if (definition === null) return withManagedAdopted(adopted, request, planCluster);
  return withAdoptedChange(definition, adopted, request, (change) => planWithBasis(change, request));
}

async function planWithBasis(change: Change, request: CommandRequest): Promise<PlanWithBasis> {
  return { ...(await planChange(change, request)), basis: change.basis };
}
