import { createHash } from 'node:crypto';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { listObjects, type Clients } from '@moult/aws/internal';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { z } from 'zod';
import { commandVariables } from '../../account/cloud-access.js';
import type { StackState } from '../session/stack-state.js';
import { findTerraform } from '../terraform/find-terraform.js';
import type { PlannedChange } from '../terraform/messages.js';
import { planFile, type SavedPlan } from '../terraform/terraform.js';
import { refuseExcessRules } from './refuse-excess-rules.js';
import { computeResourceDigest } from './resource-digest.js';
import { Stack, type Workspace, writeConfiguration } from './stack.js';

/** Whether a cached Terraform plan may be used. `counts` reuses it if nothing has changed since; `ignored` always runs Terraform. */
export type LastPlan = 'counts' | 'ignored';

/** Terraform's last plan and the digests of its inputs. */
interface KeptPlan {
  /** Digest of configuration, provider lock, state and settings. */
  readonly inputs: string;
  /** Digest of AWS's descriptions of the resources. */
  readonly resources: string;
  readonly changes: readonly PlannedChange[];
  /** The plan's file, for applying it: its digest, the outputs that it changes, and when it was written (ms). */
  readonly saved?: { readonly digest: string; readonly outputs: readonly string[]; readonly at: number };
}

const difference = z.object({ attribute: z.string(), before: z.string(), after: z.string() });
const actions = [
  'create',
  'read',
  'update',
  'replace',
  'delete',
  'import',
  'move',
  'forget',
  'noop',
] as const;
const schema: z.ZodType<KeptPlan> = z.object({
  inputs: z.string(),
  resources: z.string(),
  changes: z.array(
    z.object({
      address: z.string(),
      type: z.string(),
      action: z.enum(actions),
      reason: z.string().exactOptional(),
      differences: z.array(difference).exactOptional(),
    }),
  ),
  saved: z.object({ digest: z.string(), outputs: z.array(z.string()), at: z.number() }).exactOptional(),
});

/** The wanted stack, and the one that exists. */
interface PlanRequest {
  readonly spec: ClusterSpec;
  readonly state: StackState | null;
  readonly last: LastPlan;
}

/**
 * The changes that Terraform plans for a spec. Changes nothing.
 * @throws {CommandFailed} (4) if they would exceed the quota of security group rules.
 */
export async function planStackChanges(
  workspace: Workspace,
  clients: Clients,
  request: PlanRequest,
): Promise<readonly PlannedChange[]> {
  const folder = await writeConfiguration(workspace, request.spec);
  const changes = await planOrReuse(workspace, clients, folder, request);
  await refuseExcessRules(workspace, clients, { folder, state: request.state, changes });
  return changes;
}

async function planOrReuse(
  workspace: Workspace,
  clients: Clients,
  folder: string,
  { spec, state, last }: PlanRequest,
): Promise<readonly PlannedChange[]> {
  // An incomplete stack never uses the cached plan, because resources missing from its state may still exist and Terraform looks them up.
  const whole = state?.description == null ? null : state;
  const inputs = (): Promise<string> => digestInputs(workspace, folder, whole);
  const resources = async (): Promise<string | null> => digestResources(clients, spec, state);
  const kept = last === 'counts' && whole !== null ? await readKept(workspace.folder) : null;
  const isSameInput = kept !== null && kept.inputs === (await inputs());
  const asking = resources();
  // The cached plan is not used if the state is locked, so that Terraform runs and reports the lock.
  if (isSameInput && kept.resources === (await asking) && !(await isLocked(workspace))) {
    workspace.runner.say('terraform: not started, because nothing has changed since its last plan');
    return kept.changes;
  }
  await using stack = await Stack.open(workspace, folder);
  // Safety rule: the plan is cached only if the AWS resources are the same before and after Terraform's refresh, which may have missed a
  // change in between.
  const before = await asking;
  const plan = await stack.plan();
  const [{ changes }, after] = await Promise.all([stack.explained(plan), resources()]);
  if (after === null || after !== before) return changes;
  const digest = await digestPlanFile(folder);
  const saved = digest === null ? {} : { saved: { digest, outputs: plan.outputs, at: Date.now() } };
  await keep(workspace.folder, { inputs: await inputs(), resources: after, changes, ...saved });
  return changes;
}

/** An older plan (ms) is not applied, because the digest of the resources covers less than Terraform's refresh. */
const applicableMs = 10 * 60_000;

/**
 * Returns the plan that was just shown, so that `apply` need not run Terraform's plan again. Safety rule: it is null unless the
 * configuration in `folder`, the state, the resources in AWS and the plan's file are all unchanged.
 */
export async function findApplicablePlan(
  workspace: Workspace,
  clients: Clients,
  {
    folder,
    spec,
    state,
  }: { readonly folder: string; readonly spec: ClusterSpec; readonly state: StackState | null },
): Promise<SavedPlan | null> {
  const kept = await readKept(workspace.folder);
  if (kept?.saved === undefined || (state?.taintedVolumes ?? []).length > 0) return null;
  const { digest, outputs, at } = kept.saved;
  const isUnchanged =
    Math.abs(Date.now() - at) < applicableMs &&
    digest === (await digestPlanFile(folder)) &&
    kept.inputs === (await digestInputs(workspace, folder, state)) &&
    kept.resources === (await digestResources(clients, spec, state)) &&
    !(await isLocked(workspace));
  return isUnchanged ? { file: planFile, changes: kept.changes, outputs } : null;
}

/** A digest of the resources that Terraform's plan reads; null if they are not all known. A new stack without kept volumes reads none. */
function digestResources(
  clients: Clients,
  spec: ClusterSpec,
  state: StackState | null,
): Promise<string | null> {
  if (state?.description != null) return computeResourceDigest(clients, state.resources);
  return Promise.resolve(state === null && spec.adopt === undefined ? 'none' : null);
}

function digestPlanFile(folder: string): Promise<string | null> {
  return readFile(join(folder, planFile)).then(digestOf, () => null);
}

/** A digest of everything on this machine and in the state that decides what Terraform plans. */
async function digestInputs(
  { account, cloud }: Workspace,
  folder: string,
  state: Pick<StackState, 'revision'> | null,
): Promise<string> {
  const entries = await readdir(folder, { withFileTypes: true });
  const names = entries.flatMap((one) => (one.isFile() && one.name !== planFile ? [one.name] : [])).sort();
  const files = await Promise.all(
    names.map(async (name) => [name, digestOf(await readFile(join(folder, name)))]),
  );
  const { region, endpoint } = cloud.client;
  const where = { account, region, endpoint, backend: cloud.backend };
  return digestOf(
    JSON.stringify({
      files,
      state: state?.revision,
      where,
      terraform: findTerraform(commandVariables(cloud)),
    }),
  );
}

function digestOf(bytes: string | Buffer): string {
  return createHash('sha256').update(bytes).digest('hex');
}

/** Whether the state is locked, even by a dead process. */
async function isLocked({ records, state: { bucket, key } }: Workspace): Promise<boolean> {
  return (await listObjects(records.s3, { bucket, prefix: `${key}.tflock` })).length > 0;
}

/** The path of the cached plan. It is on this machine, like the configuration files that it is compared with. */
function cachedPlanPath(folder: string): string {
  return join(folder, 'last-plan.json');
}

async function readKept(folder: string): Promise<KeptPlan | null> {
  try {
    return schema.safeParse(JSON.parse(await readFile(cachedPlanPath(folder), 'utf8'))).data ?? null;
  } catch {
    // Without a readable cached plan, Terraform plans again.
    return null;
  }
}

async function keep(folder: string, plan: KeptPlan): Promise<void> {
  await writeFile(cachedPlanPath(folder), JSON.stringify(plan), { mode: 0o600 });
}
