import { withAdoptedChange } from './adopted-change.js';
import { applyChange } from './plan-and-apply.js';
import { readProvisionedChange } from './provisioned-change.js';
import { checkBackup } from '../check-backup.js';
import { type OpenAdopted, type OpenProvisioned, requireDefinition } from '../command.js';
import type { CommandRequest } from './index.js';

/** Creates, upgrades or resizes the cluster, or resumes. */
export async function runProvisioned(cluster: OpenProvisioned, request: CommandRequest): Promise<void> {
  const change = await readProvisionedChange(requireDefinition(cluster), cluster.session);
  await applyChange(change, { ...request, confirm: cluster.confirm });
  await checkBackup(cluster);
}

/** Upgrades the cluster to the image of its definition, or resumes. */
export function runAdopted(adopted: OpenAdopted, request: CommandRequest): Promise<void> {
  return withAdoptedChange(requireDefinition(adopted), adopted, request, (change) =>
    applyChange(change, { ...request, confirm: adopted.confirm }),
  );
}
