import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import type { Resource } from '@moult/aws/internal';
import type { ChosenSpec } from '../stack/choose-spec.js';
import { chooseWithKept } from '../stack/fit-spec.js';
import { type StackState, volumesIn } from '../session/stack-state.js';
import {
  readCurrentStackState,
  clusterId,
  secretsOf,
  storesOf,
  stateLocation,
  type CommandSession,
  type AccountSession,
  type MemberSession,
  type ClusterSession,
} from '../session/cluster-session.js';
import { claimCluster, refuseDefinedCluster } from '../session/cluster-owner.js';
import { clientLines } from '../session/resolve-clients.js';
import { reclaimedLines, type ReclaimedData, clearOrphans, findReclaimable } from '../stack/clear-orphans.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { withClusterLease, workspaceOf } from '../stack/with-cluster-lease.js';
import { issueRenamedCertificates } from '../stack/certificate-names.js';
import { changeLines } from '../stack/change-lines.js';
import { ensureSecrets } from '../stack/ensure-secrets.js';
import { holdServiceAddresses } from '../stack/hold-addresses.js';
import { growFileSystems } from './grow-file-systems.js';
import { updateOutputs } from './update-outputs.js';
import { fitSecrets } from '../stack/fit-secrets.js';
import { omitNewNodes } from '../session/resize-state.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import { refuseExcessRules } from '../stack/refuse-excess-rules.js';
import { refuseForbidden } from '../stack/refuse-forbidden.js';
import { refuseRunningTerraform } from '../stack/refuse-running-terraform.js';
import { findApplicablePlan, type LastPlan, planStackChanges } from '../stack/planned-changes.js';
import { Stack, writeConfiguration } from '../stack/stack.js';
import { describeStrayStates } from '../stack/stray-states.js';
import { tagVolumesWithBlock, tagVolumesWithPlacements } from '../stack/existing-volumes.js';
import { refuseBusyVolumes } from '../stack/volume-changes.js';
import type { PlannedChange } from '../terraform/messages.js';
import type { SavedPlan } from '../terraform/terraform.js';
import type { StackRequest } from '../stack/stack-request.js';
import { sayStackChanges } from '../../messages/say-details.js';

/** The applied stack, with the image and strategy for its nodes. */
export interface AppliedStack extends Pick<ChosenSpec, 'image' | 'strategy'> {
  readonly description: ClusterDescription;
  /** The cluster before the apply; null if the stack is new. */
  readonly before: ClusterDescription | null;
  readonly changes: readonly PlannedChange[];
  readonly terraformCalls: number;
  /** How long Terraform ran (ms). */
  readonly terraformMs: number;
}

/**
 * Applies the release's Terraform configuration after checking the plan for destructive changes, and reads the outputs. It first removes
 * leftover resources of a killed run, and holds the lease so that no rollout runs meanwhile.
 */
export async function applyStack(from: CommandSession, request: StackRequest = {}): Promise<AppliedStack> {
  const applied = await withClusterLease(from, async (leased) => {
    const { session } = leased;
    await claim(session);
    const state = await readCurrentStackState(session);
    await sayStrays(session, state);
    const existing = state?.description ?? null;
    // Searches for resources missing from Terraform's state only if the stack is incomplete, because only an interrupted apply leaves such
    // resources.
    const kept = existing === null ? await clearOrphans(session, state) : null;
    const { chosen, holdsData } = await chooseWithKept(session, request, state, kept);
    for (const line of [...chosen.changes, ...chosen.cautions.map(cautionLine)]) session.say(line);
    await tagVolumesWithBlock(session.clients, chosen.spec, [...volumesIn(state).values()]);
    await tagVolumesWithPlacements(session.clients, chosen.spec, kept);
    const workspace = workspaceOf(leased);
    const folder = await writeConfiguration(workspace, chosen.spec);
    // Only a command that has shown a plan may skip Terraform's refresh, because a repair must see all drift.
    const shown =
      request.hasShownPlan === true
        ? await findApplicablePlan(workspace, session.clients, { folder, spec: chosen.spec, state })
        : null;
    await using stack = await Stack.open(workspace, folder, shown);
    const plan = await obtainPlan(stack, shown, state);
    // Destructive changes are refused only if there is a cluster or data to lose. The partial resources of an interrupted apply may be
    // replaced.
    if (existing !== null || holdsData) refuseForbidden(plan.changes, chosen.spec);
    await refuseBusyVolumes(session, plan.changes);
    await refuseExcessRules(workspace, session.clients, { folder, state, changes: plan.changes });
    sayStackChanges(session, changeLines(plan.changes, existing === null ? 'new' : 'stands'), 'apply');
    await prepareApply(session, request, state, chosen.spec);
    await stack.apply(plan);
    const description = await readApplied(session, plan.changes);
    await finishApply(session, request, existing, description);
    const { image, strategy } = chosen;
    return {
      description,
      before: existing,
      image,
      strategy,
      changes: plan.changes,
      terraformCalls: stack.calls,
      terraformMs: stack.workedMs,
    };
  });
  stopIfInterrupted(from);
  return applied;
}

/** Runs the command's own step before the apply, and stores the certificates that the new launch template stands for. */
async function prepareApply(
  session: ClusterSession,
  request: StackRequest,
  state: StackState | null,
  spec: ClusterSpec,
): Promise<void> {
  // A missing CA key is refused before the definition is recorded, because `renew-certificates`, its remedy, applies the recorded one.
  const certificates = await issueRenamedCertificates(session, state?.description ?? null, spec);
  await request.beforeApply?.(session, state);
  // Safety rule: the certificates are stored before Terraform runs, because an instance of the new launch template is not replaced again.
  for (const [name, text] of certificates) await secretsOf(session).nodes.replace(name, text);
}

/** Returns the plan that was shown, or else runs Terraform's plan. */
async function obtainPlan(
  stack: Stack,
  shown: SavedPlan | null,
  state: StackState | null,
): Promise<SavedPlan> {
  if (shown !== null) return shown;
  await stack.keepTainted(state?.taintedVolumes ?? []);
  return stack.explained(await stack.plan());
}

function stopIfInterrupted({ interrupts }: MemberSession): void {
  if (interrupts.readStopRequest() !== 'none')
    throw new DOMException('stopped after Terraform, before any instance was changed', 'AbortError');
}

/** Applies the stack, ensures the secrets that instances read at boot, publishes the outputs, and grows the file systems of enlarged volumes. */
export async function applyStackWithSecrets(
  session: CommandSession,
  request: StackRequest = {},
): Promise<AppliedStack> {
  const applied = await applyStack(session, request);
  await restoreSharedSecret(session, omitNewNodes(applied.description));
  await ensureSecrets(session, applied.description);
  await updateOutputs(session, applied.description);
  if (applied.before !== null) await growFileSystems(session, applied.description);
  await request.beforeRollout?.(session, omitNewNodes(applied.description));
  stopIfInterrupted(session);
  return applied;
}

async function claim(session: AccountSession): Promise<void> {
  const stores = storesOf(session);
  await refuseRunningTerraform(stores.records, session.hints);
  if (session.release.source !== 'definition') await refuseDefinedCluster(stores);
  await claimCluster(stores, session.release.service.name);
}

/** Reserves the service addresses, prints the changed client rules, and runs the command's own last step under the lease. */
async function finishApply(
  session: ClusterSession,
  request: StackRequest,
  before: ClusterDescription | null,
  now: ClusterDescription,
): Promise<void> {
  await holdServiceAddresses(storesOf(session).ec2, now, session.hints);
  const known = before === null ? [] : clientLines(before);
  for (const line of clientLines(now)) if (!known.includes(line)) session.say(line);
  if (request.resize !== undefined && now.resize !== undefined) await fitSecrets(session, now);
  await request.afterApply?.(session);
}

/** Reports the applied changes, and reads the cluster's description from the new state. */
async function readApplied(
  session: ClusterSession,
  changes: readonly PlannedChange[],
): Promise<ClusterDescription> {
  session.onApplied?.(changes);
  const description = (await readCurrentStackState(session))?.description ?? null;
  if (description !== null) return description;
  const { bucket, key } = stateLocation(session);
  throw new Error(
    `Terraform has applied its plan, and s3://${bucket}/${key} does not describe a complete cluster`,
  );
}

/** Terraform's plan for a stack. */
export interface StackPlan extends Pick<ChosenSpec, 'image' | 'strategy' | 'isSshBlocked'> {
  readonly existing: ClusterDescription | null;
  readonly spec: ChosenSpec['spec'];
  readonly changes: readonly PlannedChange[];
  /** Changes to the existing cluster, and warnings, as lines to print. */
  readonly differs: readonly string[];
  /**
   * The Terraform addresses of tainted volumes. While any exist, Terraform is not asked to plan, because it would replace them, which is
   * forbidden in a permanent environment. `create` untaints them first.
   */
  readonly partlyCreated: readonly string[];
}

/** Plans the stack without applying it. `last` determines whether the previous plan is reused if nothing has changed. */
export async function planStack(
  from: CommandSession,
  last: LastPlan = 'ignored',
  request: StackRequest = {},
): Promise<StackPlan> {
  return withClusterLease(from, async (leased) => {
    const { session } = leased;
    const state = await readCurrentStackState(session);
    await sayStrays(session, state);
    const existing = state?.description ?? null;
    const kept = existing === null ? await findReclaimable(session, state) : null;
    const { chosen } = await chooseWithKept(session, request, state, kept);
    const { spec, image, strategy, isSshBlocked } = chosen;
    const differs =
      kept === null
        ? chosen.changes
        : foundLines(kept, spec, session.config.cidr === undefined && state === null);
    const partlyCreated = state?.taintedVolumes ?? [];
    const workspace = workspaceOf(leased);
    const changes =
      partlyCreated.length > 0
        ? []
        : await planStackChanges(workspace, session.clients, { spec, state, last });
    const said = [...differs, ...chosen.cautions.map(cautionLine)];
    return { image, strategy, isSshBlocked, existing, spec, changes, differs: said, partlyCreated };
  });
}

async function sayStrays(session: AccountSession, state: StackState | null): Promise<void> {
  const at = { ...clusterId(session), bucket: session.stateBucket };
  for (const line of await describeStrayStates(session.clients.s3, at, state)) session.say(line);
}

/** The leftover resources that a creation would find, and the CIDR block that it would use. */
function foundLines(
  kept: ReclaimedData & { readonly remove: readonly Resource[] },
  { cidr, network }: ChosenSpec['spec'],
  isOpen: boolean,
): readonly string[] {
  const left = kept.remove.map(
    ({ kind, id }) => `left over from a killed run: ${kind} ${id} would be removed`,
  );
  if (network !== undefined) {
    const subnets = Object.values(network.subnets).join(', ');
    return [...left, ...reclaimedLines(kept), `subnets: ${subnets} of ${network.vpcId}`];
  }
  const block = `block: ${cidr}${isOpen && kept.block === null ? ', or another block that is free at creation' : ''}`;
  return [...left, ...reclaimedLines(kept), block];
}
