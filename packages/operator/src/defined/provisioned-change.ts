import { clusterInstances, tagKeys, tagOf } from '@moult/aws';
import { CommandFailed, type ExitCode } from '@moult/service';
import { differences } from '../definition/differences.js';
import { type ClusterSource, digestOf } from '../definition/resolved.js';
import { create } from '../provisioned/commands/create.js';
import { type ProvisionedCluster, readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import {
  clusterId,
  type ClusterSession,
  currentStackState,
  recordsOf,
} from '../provisioned/session/cluster-session.js';
import type { StackState } from '../provisioned/session/stack-state.js';
import { cautionLine } from '../render/plan-lines.js';
import { describeRun } from '../rollout/next-action.js';
import { planCluster } from '../rollout/plan.js';
import { isOngoing, type Situation } from '../rollout/situation.js';
import { upgradeCluster } from '../rollout/upgrade.js';
import { irreversibleSteps, refusedEdits } from './change-notes.js';
import type { DefinedCluster } from './context.js';
import {
  appliedDeployment,
  type Deployed,
  type DeploymentRecord,
  isCurrent,
  readDeployment,
  readStoredSource,
  releaseName,
  settledDeployment,
} from './deployment-record.js';
import { type Change, overrideCaution } from './plan-and-apply.js';
import { recordDeployment } from './record-deployment.js';
import { unknownStart } from './rehearsal-gate.js';
import type { PlanBasis } from './saved-plan.js';
import { deployedSession, wantedDeployment } from './sessions.js';

/** An environment's record and instances. */
interface Running {
  readonly record: DeploymentRecord | null;
  /** The release of each instance. */
  readonly releases: readonly string[];
}

/** A change as far as it follows from the record. */
export interface ChangeDecision {
  /** The last deployment that reached every node. Null if there is no cluster, or it was not created from a definition. */
  readonly from: Deployed | null;
  readonly record: DeploymentRecord;
  readonly upgrade: Change['upgrade'];
}

/** Decides which record an `apply` writes, and whether it is an upgrade that needs a rehearsal. Pure. */
export function decideChange({ record, releases }: Running, wanted: Deployed): ChangeDecision {
  const next = { version: 1, current: wanted, previous: null, direction: 'forward' } as const;
  if (releases.length === 0) return { from: null, record: next, upgrade: null };
  if (record === null) return { from: null, record: next, upgrade: unknownStart };
  const from = settledDeployment(record, releases);
  // It was admitted when it was recorded, so its resume and its repairs are not blocked.
  if (isCurrent(record, wanted)) return { from, record, upgrade: null };
  const isUpgrade = releaseName(from) !== releaseName(wanted);
  const upgrade = isUpgrade ? { from: from.definition, to: wanted.definition } : null;
  return { from, record: { ...next, previous: from }, upgrade };
}

/** Reads the step from what an environment runs to the working tree's definition. Changes nothing. */
export async function provisionedChange(cluster: DefinedCluster, opened: ClusterSession): Promise<Change> {
  const wanted = await wantedDeployment(cluster, opened);
  const running = await readRunning(opened);
  const basis = await basisOf(cluster, opened, wanted, await currentStackState(opened));
  const { from, record, upgrade } = decideChange(running, wanted);
  const session = deployedSession(cluster, opened, { to: wanted, from: record.previous });
  const managed = await readProvisioned(session);
  const isRecorded = isCurrent(running.record, wanted);
  const isCreation = createsNodes(managed);
  return {
    cluster,
    say: session.say,
    basis,
    isResume: isRecorded && isOngoing(managed.situation),
    upgrade,
    plan: async (answer) => {
      refuseOtherRun(managed.situation, isRecorded, session);
      if (from !== null) sayEdits(session, from, wanted);
      const code = await planCluster(managed, answer);
      // A change may affect only the record, or Terraform's outputs.
      const isApplied =
        running.record !== null && digestOf(appliedDeployment(running.record)) === digestOf(wanted);
      return isApplied ? code : 2;
    },
    apply: async ({ verify, override = record.override }) => {
      let isWritten = false;
      const beforeApply: ClusterSession['beforeApply'] = async (leased, state) => {
        if (isWritten) return;
        verify(await basisOf(cluster, leased, wanted, state));
        await recordDeployment(
          leased,
          override === undefined ? record : { ...record, override },
          cluster.contents,
        );
        isWritten = true;
      };
      const applying = { ...session, beforeApply };
      if (isCreation && upgrade === null) return create(applying);
      await session.login();
      const isArrived = running.releases.every((one) => one === releaseName(wanted));
      const cautions = override === undefined || isArrived ? [] : [overrideCaution(override)];
      return upgradeCluster(await readProvisioned(applying), cautions);
    },
    finish: (): Promise<ExitCode> => {
      // A command that was killed right after creating the nodes has not enabled authentication yet.
      if (isCreation) return create(session);
      session.say('nothing to do');
      return Promise.resolve(0);
    },
  };
}

/**
 * The definition that an environment runs, with its files. Null if it has no instances.
 * @throws {CommandFailed} (4) if the cluster was not created from a definition.
 */
export async function runningSource(session: ClusterSession): Promise<ClusterSource | null> {
  const { record, releases } = await readRunning(session);
  if (releases.length === 0) return null;
  if (record !== null)
    return readStoredSource(recordsOf(session), settledDeployment(record, releases).definition);
  const because = `${session.config.environment} was not created from a definition, so Moult does not know what it runs. Give --from with a revision that describes it.`;
  throw CommandFailed.of('other-release', 4, because);
}

async function readRunning(session: ClusterSession): Promise<Running> {
  const [record, instances] = await Promise.all([
    readDeployment(recordsOf(session)),
    clusterInstances(session.clients.ec2Reads, clusterId(session)),
  ]);
  return { record, releases: instances.map(({ tags }) => tagOf(tags, tagKeys.release) ?? '') };
}

async function basisOf(
  cluster: DefinedCluster,
  session: ClusterSession,
  wanted: Deployed,
  state: StackState | null,
): Promise<PlanBasis> {
  const { account = '', config, clients } = session;
  const id = clusterId(session);
  const instances = await clusterInstances(clients.ec2Reads, id);
  return {
    cluster: [account, config.region, id.environment, id.cluster].join('/'),
    // The key pair may come from a variable, and it is part of every instance.
    definition: digestOf([wanted.definition, cluster.access, config.keyPair]),
    image: wanted.imageId,
    state: state?.revision ?? null,
    instances: instances.map((one) => one.id).sort(),
  };
}

/** Whether the cluster has no nodes, or its last run created or repaired them with this release. */
function createsNodes({ situation, last, context }: ProvisionedCluster): boolean {
  if (['nothing-yet', 'stack-unfinished', 'no-machines'].includes(situation.kind)) return true;
  const { record } = last.pointer;
  return record?.release === context.release && (record.intent === 'create' || record.intent === 'heal');
}

function refuseOtherRun(situation: Situation, isRecorded: boolean, { typed }: ClusterSession): void {
  if (isRecorded || !isOngoing(situation)) return;
  const because = `${describeRun(situation.record)} is under way with another definition. Resume it, or roll it back, before you change the cluster again.`;
  throw CommandFailed.of('under-way', 4, because, typed.other('status'));
}

function sayEdits({ say, release, typed }: ClusterSession, from: Deployed, to: Deployed): void {
  const [before, after] = [from.definition, to.definition];
  const refused = refusedEdits(before, after);
  if (refused.length > 0) throw CommandFailed.of('setting-refused', 4, refused);
  for (const line of differences(before, after)) say(`definition: ${line}`);
  for (const step of irreversibleSteps(before, after, release.service)) say(cautionLine(step));
  if (after.authentication && !before.authentication)
    say(
      cautionLine(
        `An existing cluster requires authentication only after: ${typed.other('access', 'enable')}`,
      ),
    );
}
