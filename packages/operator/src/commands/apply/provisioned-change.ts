import { listClusterInstances } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { backUpBeforeChange } from '../../backup/backup.js';
import { warnOfOutdatedBackup } from '../../backup/restorable-backups.js';
import { backUpIfIrreversible } from '../../backup/version-step-backup.js';
import { differences } from '../../definition/differences.js';
import { digestOf } from '../../definition/resolved.js';
import { admitCommand } from '../../state/with-operation.js';
import { memoize } from '../../account/memoize.js';
import { create } from '../../provisioned/rollout/create.js';
import { type ProvisionedCluster, readProvisioned } from '../../provisioned/rollout/provisioned-cluster.js';
import { finishCleanup, isCleanupPending } from '../../provisioned/rollout/resize-cleanup.js';
import { admitSession, assignCommand } from '../../provisioned/session/admit-session.js';
import {
  clusterId,
  type ClusterSession,
  readCurrentStackState,
  recordsOf,
  runnerOf,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import type { StackState } from '../../provisioned/session/stack-state.js';
import { cautionLine } from '../../messages/plan-lines.js';
import { sayWindowWait } from '../../rollout/checks/runner-checks.js';
import { planCluster, type PlanResult } from '../../rollout/plan.js';
import { isBare, isOngoing } from '../../rollout/situation.js';
import { upgradeCluster } from '../../rollout/upgrade.js';
import { applyHooks } from './apply-hooks.js';
import { readBackupNeed } from './backup-need.js';
import { irreversibleSteps, refusedEdits } from './change-notes.js';
import { planClusterSettings } from '../../locate/cluster-settings.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import {
  appliedDeployment,
  type Deployed,
  type DeploymentRecord,
  isCurrent,
  readDeployment,
  releaseName,
  settledDeployment,
} from '../../state/deployment-record.js';
import { createGrowthChange } from './growth-change.js';
import { requireGuestScripts } from './guest-scripts.js';
import { type Change, overrideCaution } from './plan-and-apply.js';
import { readPlanWarnings } from './plan-warnings.js';
import { unknownStart } from './rehearsal-gate.js';
import { readResizeChange } from './resize-change.js';
import { readRunning, type Running } from '../../locate/running.js';
import { describeSshRule, type PlanBasis } from './saved-plan.js';
import { deployedSession, resolveWantedDeployment } from '../../locate/recorded-sessions.js';
import { applyClusterSettings } from './settings-change.js';

/** The decisions of `apply` that need only the stored record of the cluster's current and previous definitions. */
export interface ChangeDecision {
  /** The last deployment that reached every node. Null if there is no cluster, or it was not created from a definition. */
  readonly from: Deployed | null;
  readonly record: DeploymentRecord;
  readonly upgrade: Change['upgrade'];
}

/** Builds the deployment record that `apply` will store, and decides whether the change is an upgrade that needs a rehearsal. Pure. */
export function decideChange(
  { record, releases, dataReleases, exists }: Running,
  wanted: Deployed,
  keyPair: 'same' | 'changed' = 'same',
): ChangeDecision {
  const next = { version: 1, current: wanted, previous: null, direction: 'forward' } as const;
  if (!exists) return { from: null, record: next, upgrade: null };
  if (record === null) return { from: null, record: next, upgrade: unknownStart };
  const from = settledDeployment(record, dataReleases ?? releases);
  // The current deployment already passed the rehearsal requirement when it was recorded, so resuming or repairing it is not an upgrade.
  const isNew = !isCurrent(record, wanted) && releaseName(from) !== releaseName(wanted);
  const upgrade = isNew || keyPair === 'changed' ? { from: from.definition, to: wanted.definition } : null;
  if (isCurrent(record, wanted)) return { from, record, upgrade };
  const stays = [from, record.current].every((one) => digestOf(one) === digestOf(wanted));
  return { from, record: { ...next, previous: stays ? record.previous : from }, upgrade };
}

/** Reads the change from the definition that an environment runs to that of the working tree. Modifies nothing. */
export async function readProvisionedChange(
  cluster: DefinedCluster,
  opened: ClusterSession,
): Promise<Change> {
  const wanted = await resolveWantedDeployment(cluster, opened);
  requireGuestScripts(cluster);
  const [running, state] = await Promise.all([readRunning(opened), readCurrentStackState(opened)]);
  const basis = {
    ...(await readPlanBasis(cluster, opened, wanted, state)),
    ...describeSshRule(state, running.record),
  };
  const { keyPair } = state?.description?.choices ?? opened.config;
  const decision = decideChange(running, wanted, keyPair === opened.config.keyPair ? 'same' : 'changed');
  const { from, record } = decision;
  const session = deployedSession(cluster, opened, { to: wanted, from: record.previous });
  const managed = await readProvisioned(session, { request: { volumes: 'modified' } });
  const { stack } = managed;
  const readBasis = (leased: ClusterSession, now: StackState | null): Promise<PlanBasis> =>
    readPlanBasis(cluster, leased, wanted, now);
  const read = { cluster, session, managed, wanted, basis, readBasis };
  if (stack !== null && growsDuringRun(managed, running, wanted))
    return createGrowthChange({ ...read, stack });
  if (from !== null && stack !== null && needsResize(managed, wanted))
    return readResizeChange({ ...read, stack, from });
  return createUpgradeChange({ ...read, decision, running, state });
}

function growsDuringRun({ situation }: ProvisionedCluster, { record }: Running, wanted: Deployed): boolean {
  const recordedGiB = record?.current.definition.volume.sizeGiB ?? Infinity;
  return isOngoing(situation) && wanted.definition.volume.sizeGiB > recordedGiB;
}

function needsResize(managed: ProvisionedCluster, { definition }: Deployed): boolean {
  const { stack } = managed;
  return (
    stack?.resize !== undefined || (!isBare(managed.situation) && stack?.nodes.length !== definition.nodes)
  );
}

/** A cluster that keeps its number of nodes. */
interface Upgrading extends Omit<Parameters<typeof readResizeChange>[0], 'from' | 'stack'> {
  readonly decision: ChangeDecision;
  readonly running: Running;
  readonly state: StackState | null;
}

function createUpgradeChange(given: Upgrading): Change {
  const { cluster, session, managed, wanted, basis, decision, running, state } = given;
  const { from, record, upgrade } = decision;
  const isRecorded = isCurrent(running.record, wanted);
  const hasArrived =
    running.releases.length > 0 && running.releases.every((one) => one === session.release.name);
  const isRolledOut = hasArrived && runsTemplate(running, state);
  const isResume = isRecorded && isOngoing(managed.situation);
  const isCreation = isBare(managed.situation) || (continuesCreation(managed) && upgrade === null);
  const facts = { hasOtherDefinition: !isRecorded };
  const isDeployed = isRecorded && isRolledOut && upgrade === null;
  const readNeed = memoize(() => readBackupNeed({ session, managed, running, from, wanted, isDeployed }));
  return {
    cluster,
    say: session.say,
    basis,
    isResume,
    unfinishedPlan: isResume || !isRolledOut ? record.approved : undefined,
    upgrade,
    readBackupNeed: readNeed,
    admit: () => admitSession(session, isCreation ? 'create' : 'upgrade', facts).then(() => undefined),
    plan: async () => {
      await admitCommand(assignCommand(session, 'plan', facts).operations, { last: managed.last });
      if (from !== null) sayEdits(given, from);
      await sayWarnings(cluster, session, decision);
      await warnOfOutdatedBackup(session, wanted.definition);
      const plan = await planCluster(managed);
      // Reports pending changes if the definition differs from the applied one, even with an empty plan: an edit may affect only the record
      // or Terraform's outputs.
      const isApplied =
        running.record !== null && digestOf(appliedDeployment(running.record)) === digestOf(wanted);
      const differs = !isBare(managed.situation) && (await planMemberChanges(session, plan));
      return isApplied && !differs ? plan : { ...plan, hasChanges: true };
    },
    apply: async ({ verify, approved, override = record.override, backup = false, requestedBackup }) => {
      const hooks = applyHooks({
        verify: async (leased, stateNow) => verify(await given.readBasis(leased, stateNow)),
        record: { ...record, ...(override === undefined ? {} : { override }), approved },
        contents: cluster.contents,
        isRecorded,
        backUp: async (applied, stack) => {
          if (backup) await backUpBeforeChange(applied, stack);
          else if ((await readNeed()).isProvisional === true)
            await backUpIfIrreversible(applied, stack, requestedBackup);
        },
      });
      const request = { ...hooks, volumes: 'modified', hasShownPlan: !isResume } as const;
      const cautions =
        override === undefined || (hasArrived && upgrade === null) ? [] : [overrideCaution(override)];
      // The record is read again, because another definition may have been applied during the prompt.
      const hasOtherDefinition = !isCurrent(await readDeployment(recordsOf(session)), wanted);
      const applying = assignCommand(session, isCreation ? 'create' : 'upgrade', { hasOtherDefinition });
      if (isCreation) await create(applying, cautions, request);
      else {
        await session.login();
        await upgradeCluster(await readProvisioned(applying, { request }), cautions, 'no node is replaced');
      }
      await applyMemberChanges(given);
    },
    finish: async () => {
      // Runs `create` again, because a command that was killed right after creating the nodes has not enabled authentication yet.
      if (continuesCreation(managed)) await create(assignCommand(session, 'create'));
      else session.say('nothing to do');
    },
  };
}

/** Prints the changes that need running members, and returns whether there are any. */
async function planMemberChanges(session: ClusterSession, { document }: PlanResult): Promise<boolean> {
  const isPending = await isCleanupPending(session);
  if (isPending) session.say('the cleanup after an aborted resize would run');
  const differs = await planClusterSettings(session);
  // The plan of a rollout has its own warning.
  if (differs && document['roll'] === null) sayWindowWait(runnerOf(session));
  return differs || isPending;
}

async function applyMemberChanges({ session, managed }: Upgrading): Promise<void> {
  if (managed.stack !== null) await finishCleanup(assignCommand(session, 'upgrade'), managed.stack);
  const isNew =
    isBare(managed.situation) ||
    (isOngoing(managed.situation) && managed.situation.record.intent === 'create');
  return applyClusterSettings(session, isNew ? 'exempt' : 'planned');
}

const takeOver = 'This cluster was not created from a definition, so this first apply cannot be rolled back.';

async function sayWarnings(
  cluster: DefinedCluster,
  { clients, say }: AccountSession,
  { from, upgrade }: ChangeDecision,
): Promise<void> {
  const warnings = await readPlanWarnings(cluster, from?.definition, {
    ec2: clients.ec2Reads,
    now: new Date(),
  });
  for (const warning of warnings) say(cautionLine(warning));
  if (upgrade === unknownStart) say(cautionLine(takeOver));
}

async function readPlanBasis(
  cluster: DefinedCluster,
  session: AccountSession,
  wanted: Deployed,
  state: StackState | null,
): Promise<PlanBasis> {
  const { account = '', config, clients } = session;
  const id = clusterId(session);
  const instances = await listClusterInstances(clients.ec2Reads, id);
  return {
    cluster: [account, config.region, id.environment, id.cluster].join('/'),
    // The key pair is included in the digest, because it may come from an environment variable and changing it replaces every instance.
    definition: digestOf([wanted.definition, cluster.access, config.keyPair]),
    image: wanted.imageId,
    state: state?.revision ?? null,
    instances: instances.map((one) => one.id).sort(),
  };
}

/** Whether every instance has the launch template that Terraform last applied. A new key pair changes it, but not the release name. */
function runsTemplate({ templateVersions = [] }: Running, state: StackState | null): boolean {
  return templateVersions.every((version) => version === state?.description?.launchTemplate.version);
}

/** Whether the last run created or repaired the nodes with this release. The repair of one node may leave an upgrade of the others to finish. */
function continuesCreation({ last, context, situation }: ProvisionedCluster): boolean {
  if (situation.kind === 'created' && situation.releases.some((one) => one !== context.release)) return false;
  const { record } = last.pointer;
  return record?.release === context.release && (record.intent === 'create' || record.intent === 'heal');
}

function sayEdits({ cluster, session, wanted, running }: Upgrading, from: Deployed): void {
  const { say, release, hints } = session;
  const [before, after] = [from.definition, wanted.definition];
  const kept = running.releases.length === 0 ? release.service : null;
  const refused = refusedEdits(before, after, kept, cluster.images);
  if (refused.length > 0) throw CommandFailed.of('setting-refused', 4, refused);
  for (const line of differences(before, after)) say(`definition: ${line}`);
  for (const step of irreversibleSteps(before, after, release.service)) say(cautionLine(step));
  if (after.authentication && !before.authentication)
    say(
      cautionLine(
        `An existing cluster requires authentication only after: ${hints.other('access', 'enable').text}`,
      ),
    );
}
