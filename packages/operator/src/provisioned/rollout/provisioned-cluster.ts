import { listClusterInstances, type RunRecord, tagKeys, tagOf } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { requireCapability } from '@moult/service';
import { observeCurrentRun, isRunnerGone } from '../../state/current-run.js';
import type { OperationCommand } from '../../state/operation.js';
import type {
  Deployment,
  Described,
  ManagedCluster,
  RepairAdvice,
  RolloutRequest,
  Target,
  AdmittedCluster,
} from '../../rollout/managed-cluster.js';
import { rollBackCluster } from '../../rollout/rollback.js';
import { isOngoing, type Situation, situationOf } from '../../rollout/situation.js';
import { applyStack, applyStackWithSecrets } from './apply-stack.js';
import { sayCredentialsEnd } from './credentials-end.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import type { ClusterSummary } from './summary.js';
import { checkAccount } from '../preflight/check-account.js';
import {
  clusterId,
  clusterLabel,
  type ClusterSession,
  readCurrentStackState,
  recordsOf,
  stateLocation,
  secretsOf,
  runnerOf,
  type CommandSession,
  type MemberSession,
  type AccountSession,
} from '../session/cluster-session.js';
import { chooseSpec, isLockedOut } from '../stack/choose-spec.js';
import { restoreSecrets } from '../stack/ensure-secrets.js';
import { findGrowths } from './grow-file-systems.js';
import { previewStack } from './preview-stack.js';
import { refuseWeakerAccess } from './refuse-weaker-access.js';
import { chooseRollbackSession, sessionOfRun } from './rollback-session.js';
import { rollbackImage, type RunOrigin } from './run-origin.js';
import { createStackDeployment, stackTarget } from './stack-target.js';
import type { AccountCheck } from '../preflight/account-findings.js';
import { assignCommand } from '../session/admit-session.js';
import type { StackRequest } from '../stack/stack-request.js';
import { adviseWhileBlocked } from './blocked-repair.js';
import { stackFinalizer } from './stack-finalizer.js';
import { sayCluster } from './finish-creation.js';
import { addRejectedLogins } from './rejected-logins.js';
import { settleRolledBackLogins } from './rolled-back-logins.js';
import { sayUnencryptedSnapshots } from '../../rollout/local-snapshots.js';

/** A cluster that Moult creates with Terraform. */
export interface ProvisionedCluster extends ManagedCluster {
  /** Null if Terraform's state describes no complete stack. */
  readonly stack: ClusterDescription | null;
  describe(): Promise<Described & { readonly cluster: ClusterSummary | null }>;
}

/** Command-specific options for {@link readProvisioned}. */
export interface ProvisionedOptions {
  /** The target of a rollback. Default: the image that the last run started from. */
  readonly rollbackTo?: 'previous-image' | 'previous-release';
  /** Called when a run has created or repaired the cluster. */
  readonly onCreated?: ((cluster: ClusterSummary) => void) | undefined;
  /** The image that a new run starts from, recorded for a later rollback. Default: derived from the running instances. */
  readonly origin?: RunOrigin | undefined;
  readonly request?: StackRequest | undefined;
}

type ClusterFacts = Pick<ProvisionedCluster, 'last' | 'situation' | 'stack'>;

/** The stack as this command last read or applied it. */
interface KnownStack {
  stack: ClusterDescription | null;
}

/** Reads the last run, Terraform's state and the instances. Changes nothing, and opens no SSH session. */
export async function readProvisioned(
  session: ClusterSession,
  options: ProvisionedOptions = {},
): Promise<ProvisionedCluster> {
  return addCommands(session, await readFacts(session), options);
}

/** Reads a cluster for a command that only observes it. */
export async function observeProvisioned(
  session: MemberSession,
): Promise<Omit<ProvisionedCluster, 'forCommand'>> {
  return buildCluster(session, await readFacts(session));
}

async function readFacts(session: AccountSession): Promise<ClusterFacts> {
  const { release, clients } = session;
  requireCapability(release.service, 'provisioning');
  const records = recordsOf(session);
  const [last, state, found] = await Promise.all([
    observeCurrentRun(records),
    readCurrentStackState(session),
    listClusterInstances(clients.ec2Reads, clusterId(session)),
  ]);
  const stack = state?.description ?? null;
  const instances = found.map(({ id, tags }) => ({ id, release: tagOf(tags, tagKeys.release) }));
  const situation = situationOf({ ...last, state, instances, runnerGone: await isRunnerGone(records, last) });
  return { last, situation, stack };
}

function addCommands(
  session: ClusterSession,
  facts: ClusterFacts,
  options: ProvisionedOptions,
): ProvisionedCluster {
  const forCommand = (command: OperationCommand): AdmittedCluster =>
    addSteps(assignRollout(session, command, options.request), facts, options);
  return { ...buildCluster(session, facts), forCommand };
}

function buildCluster(session: MemberSession, facts: ClusterFacts): Omit<ProvisionedCluster, 'forCommand'> {
  const { release, config, hints } = session;
  const { last, situation, stack } = facts;
  const { bucket, key } = stateLocation(session);
  return {
    ...facts,
    runner: runnerOf(session),
    records: recordsOf(session),
    context: {
      release: release.name,
      previous: release.previous?.name,
      hasRollbackImage: stack !== null && rollbackImage(last, release.name, stack) !== undefined,
      environment: clusterLabel(config),
      state: `s3://${bucket}/${key}`,
      hints,
    },
    describe: async () => {
      await sayUnencryptedSnapshots(session.folder, session.say);
      return addRejectedLogins(session, stack, await describeCluster(session, stack, situation));
    },
    finalizer: () => Promise.resolve(stack === null ? null : stackFinalizer(session, stack)),
  };
}

function addSteps(
  session: CommandSession,
  facts: ClusterFacts,
  options: ProvisionedOptions,
): AdmittedCluster {
  const { last, situation, stack } = facts;
  // The stack is kept in a mutable holder, because a rollback first resumes the stopped run, which may apply Terraform to open SSH.
  const known = { stack };
  const cluster: AdmittedCluster = {
    ...addCommands(session, facts, options),
    ...rolloutSteps(session, known, options),
    scope: session.operations,
    preview: () => previewStack(session, hasInstances(situation) ? stack : null, options.request),
    previous: async () => {
      const image =
        options.rollbackTo === 'previous-release'
          ? undefined
          : rollbackImage(last, session.release.name, required(stack));
      const { back, origin } = await chooseRollbackSession(session, required(stack), image);
      return { ...cluster, ...rolloutSteps(back, known, { ...options, origin }) };
    },
    // Automatic rollback is off during a secret rotation: the release does not change, so a rollback would undo the previous upgrade
    // instead.
    rollBack:
      session.operations.request.command === 'rotate'
        ? undefined
        : async () => session.rollBack?.(session) ?? rollBackCluster(await readProvisioned(session)),
    resume: (record) => resume(session, { record, known }, options),
    completeLastRun: async () => {
      const { plan } = last.progress;
      if (stack !== null && plan !== null) await settleRolledBackLogins(session, stack, plan);
    },
  };
  return cluster;
}

/** Safety rule: the command keeps what its caller knows about its target, so that it resumes no operation with another one. */
function assignRollout(
  session: ClusterSession | CommandSession,
  command: OperationCommand,
  { resize }: StackRequest = {},
): CommandSession {
  if (command === 'upgrade' && resize !== undefined)
    return assignCommand(session, 'resize', { nodes: resize.to });
  const own = 'operations' in session ? session.operations.request : undefined;
  const hasOtherDefinition = own?.command === command && own.hasOtherDefinition === true;
  return assignCommand(session, command, { hasOtherDefinition });
}

async function describeCluster(
  session: MemberSession,
  stack: ClusterDescription | null,
  situation: Situation,
): ReturnType<ProvisionedCluster['describe']> {
  const summary = stack === null ? null : await sayCluster(session, stack);
  if (summary === null) await sayCredentialsEnd(session);
  // The advice of a stopped run needs the members' own, and puts an abort before it if necessary.
  const blocked =
    isOngoing(situation) && hasFindings(summary?.repair) ? null : await adviseWhileBlocked(session, summary);
  if (blocked !== null) return { cluster: summary && { ...summary, repair: blocked }, repair: blocked };
  return summary === null ? { cluster: null } : liftAdvice(summary);
}

function hasFindings({
  cure,
  failed,
  silentInstances,
  stoppedInstances,
}: Partial<RepairAdvice> = {}): boolean {
  return [cure, failed, silentInstances, stoppedInstances].some((one) => one !== undefined);
}

function liftAdvice(cluster: ClusterSummary): Described & { readonly cluster: ClusterSummary } {
  const { repair = { out: [], problems: [] }, differences } = cluster;
  return { cluster, repair, ...(differences && { differences }) };
}

/** The input of the account checks. */
export function accountCheckOf(
  session: Pick<ClusterSession, 'clients' | 'cloud' | 'config' | 'release' | 'hints'>,
): AccountCheck {
  const { clients, cloud, config, release, hints } = session;
  return {
    id: clusterId(session),
    clients,
    cloud: cloud.kind,
    config,
    image: release.image,
    hints,
    tags: release.stack?.tags,
  };
}

function rolloutSteps(
  session: CommandSession,
  known: KnownStack,
  options: ProvisionedOptions,
): Pick<AdmittedCluster, 'check' | 'prepare'> {
  return {
    check: (rollout) => check(session, required(known.stack), rollout, options.request),
    prepare: async () =>
      stackTarget(session, { ...(await applyStackWithSecrets(session, options.request)), ...options }),
  };
}

async function check(
  session: CommandSession,
  before: ClusterDescription,
  { intent }: RolloutRequest,
  request: StackRequest = {},
): Promise<Target | null> {
  await checkAccount(accountCheckOf(session), before, session.say);
  await restoreSecrets(session, before);
  await refuseWeakerAccess(secretsOf(session), session.release, session.hints);
  const { spec, image, strategy, isSshBlocked } = await chooseSpec(session, before, request);
  // The remaining checks run after Terraform has opened SSH.
  if (isSshBlocked) return null;
  // With a nearly full disk, the checks are deferred until the volume has grown, or the planner would refuse the very change that enlarges
  // it. A rollback is not refused for a full disk, and must be checked before it aborts a run.
  const growths = intent === 'rollback' ? [] : await findGrowths(session, before, spec.dataVolumeGiB);
  if (growths.some(({ isNearlyFull }) => isNearlyFull)) return null;
  await restoreSharedSecret(session, before);
  const description = { ...before, release: session.release.name, imageId: image.image.id };
  return stackTarget(session, { description, before, image, strategy, spec, request, isUnapplied: true });
}

async function resume(
  commandSession: CommandSession,
  { record, known }: { readonly record: RunRecord; readonly known: KnownStack },
  { onCreated, request }: ProvisionedOptions,
): Promise<Deployment> {
  const session = sessionOfRun(commandSession, record);
  const stack = required(known.stack);
  // If the operator's address has changed, Terraform is applied with the resumed run's release to allow SSH from the new address.
  const applied = (await isLockedOut(session, stack))
    ? await applyStack(session, { ...request, resize: undefined })
    : { description: stack };
  known.stack = applied.description;
  return createStackDeployment(session, { ...applied, onCreated, request, isResumed: true });
}

function hasInstances({ kind }: Situation): boolean {
  return kind !== 'no-machines';
}

/** Asserts that the stack exists. A command without a stack is refused earlier, so this throws only if it has disappeared since. */
function required(stack: ClusterDescription | null): ClusterDescription {
  if (stack === null) throw new Error('the stack is no longer in the Terraform state');
  return stack;
}
