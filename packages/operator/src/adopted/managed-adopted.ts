import type {
  Finalizer,
  ManagedCluster,
  RolloutRequest,
  Runner,
  Target,
  AdmittedCluster,
  CheckedRollout,
} from '../rollout/managed-cluster.js';
import { readCallerIdentity } from '@moult/aws/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { memoize } from '../account/memoize.js';
import { observeCurrentRun, isRunnerGone, runUnderWay } from '../state/current-run.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { runSituation } from '../rollout/situation.js';
import { adoptedDeployment, adoptedTarget } from './adopted-target.js';
import { checkReplacement } from './check-replacement.js';
import { chooseAdoptedImage, type RolloutTarget } from './choose-image.js';
import { loadAdoptableService } from './cluster/services.js';
import { describeMembers } from './describe-members.js';
import type { AdoptedConnection } from './open-adopted.js';
import { requireDowngradable, requireOwnVersions } from './refuse-downgrade.js';
import { refuseStranded } from './refuse-stranded.js';
import { loadRollbackTarget } from './remembered-roots.js';
import { previewImageCheck, requireSafeImage } from './require-safe-image.js';
import { describeSuspension, resumeGroups } from './suspended-groups.js';
import type { OperationCommand } from '../state/operation.js';
import type { AdoptedSession } from './adopted-session.js';
import { isPlannedRequest, readGroupRequest } from './group/group-request.js';
import { createGroupTarget, type GroupTarget } from './group-target.js';
import { observeAdopted } from './observe-adopted.js';
import { requireUpgradable } from './strategies.js';
import { runRecordsOf } from './with-adopted-lease.js';

/** The options of a command for an adopted cluster. */
export interface AdoptedOptions {
  /** The target image: an AMI id, an AMI name or an SSM parameter. Without it, `upgrade` can only resume a run. */
  readonly image?: string | undefined;
  /** Instead of an image: the version of the launch template from which the nodes' Auto Scaling group launches their successors. */
  readonly templateVersion?: number | string | undefined;
  /** Instead of an image: the launch configuration from which it does so. */
  readonly launchConfiguration?: string | undefined;
  readonly serviceVersion?: string | undefined;
  /** False turns the write probe off. */
  readonly writes?: boolean | undefined;
  /** Whether clients write during the run, and are checked for lost writes. */
  readonly verifyWrites?: boolean | undefined;
  /** The names of the data that may be unavailable while a node is stopped. */
  readonly acceptDowntime?: readonly string[] | undefined;
  /** The names of the state that may be lost. */
  readonly acceptLoss?: readonly string[] | undefined;
}

/** Reads the last run of an adopted cluster. `open` is called once, when the nodes are first needed, so that `status` and `pause` work without SSH. */
export async function readManagedAdopted(
  { account, cluster }: Omit<AdoptedSession, 'opened'>,
  open: () => Promise<AdoptedConnection>,
  options: AdoptedOptions = {},
): Promise<ManagedCluster> {
  const { acceptLoss: acceptedLosses, verifyWrites: verifiesWrites } = options;
  const connect = memoize(async () => ({
    account,
    cluster,
    acceptedLosses,
    verifiesWrites,
    opened: await open(),
  }));
  const { say, hints } = account;
  const runner = await createRunner({ account, cluster }, options);
  const records = runRecordsOf(account, cluster);
  const last = await observeCurrentRun(records);
  const wanted = memoize(() => resolveNamedTarget({ account, cluster }, options));
  const record = runUnderWay(last);
  const request = readGroupRequest(options);
  const group = request && { request, serviceVersion: options.serviceVersion, settings: account.settings };
  const isOtherTarget = record !== null && (await namesOtherTarget(last.progress.plan, options, wanted));
  const ofAnyRun = {
    writes: options.writes,
    acceptDowntime: options.acceptDowntime,
    acceptLoss: acceptedLosses,
  };
  const reread = (): Promise<ManagedCluster> => readManagedAdopted({ account, cluster }, open, ofAnyRun);
  return {
    runner,
    records,
    last,
    situation: runSituation(last, await isRunnerGone(records, last)) ?? {
      kind: 'created',
      applied: '',
      releases: [],
    },
    context: {
      release: isOtherTarget ? '' : (record?.release ?? ''),
      previous: undefined,
      hasRollbackImage: true,
      isAdopted: true,
      environment: cluster.name,
      state: `s3://${records.place.bucket}/${records.place.prefix}`,
      hints,
      finishRollback: hints.other('rollback'),
    },
    forCommand(this: ManagedCluster, command) {
      return addSteps(this, command, { account, cluster, acceptedLosses, connect, wanted, group, reread });
    },
    describe: async () => {
      for (const line of await describeSuspension(account, cluster)) say(line);
      return describeMembers(await connect(), last.progress);
    },
    finalizer: () => loadAdoptedFinalizer({ account, cluster }, connect),
  };
}

async function createRunner(
  { account, cluster }: Omit<AdoptedSession, 'opened'>,
  options: AdoptedOptions,
): Promise<Runner> {
  const { holder, say, hints, interrupts, now } = account;
  const frontend = account.frontend;
  // Only the wording depends on the service here, and `pause` must work even if it cannot be loaded.
  const service = await loadAdoptableService(account.services, cluster.service).catch(() => undefined);
  return {
    holder,
    say,
    hints,
    roleNames: service?.roleNames,
    interrupts,
    now,
    writeProbe: options.writes === false ? 'off' : 'on',
    acceptedDowntime: options.acceptDowntime,
    acceptedLosses: options.acceptLoss,
    report: 'on',
    settings: account.settings,
    onEvent: frontend.onEvent,
    frontend,
    checks: {
      given: account.checks,
      holder,
      caller: async () => (await readCallerIdentity(account.clients.sts)).arn,
      subject: { environment: 'adopted', cluster: cluster.name, ...account.definedAs },
      client: account.cloud.client,
      frontend,
    },
  };
}

/** An adopted cluster's target is an image or a launch source, not a release. Without one, the unfinished run continues. */
async function namesOtherTarget(
  plan: Plan | null,
  options: AdoptedOptions,
  wanted: AdoptedParts['wanted'],
): Promise<boolean> {
  const request = readGroupRequest(options);
  if (request !== null) return !isPlannedRequest(plan, request);
  return (
    options.image !== undefined &&
    (plan?.strategy === 'group' || (await wanted()).image.id !== plan?.image.id)
  );
}

/** An adopted cluster, and the functions that connect to it, resolve its target and read it again. */
interface AdoptedParts extends Omit<AdoptedSession, 'opened'> {
  readonly connect: () => Promise<AdoptedSession>;
  readonly wanted: () => ReturnType<typeof resolveNamedTarget>;
  /** Null unless the options name a launch source. */
  readonly group: GroupTarget | null;
  readonly reread: () => Promise<ManagedCluster>;
}

function addSteps(managed: ManagedCluster, command: OperationCommand, parts: AdoptedParts): AdmittedCluster {
  const { account, cluster, connect, wanted, group } = parts;
  const { records, last, context } = managed;
  const { hints, release } = context;
  const openTarget = async (forImage: typeof createPreviewTarget): Promise<Target> => {
    const session = await connect();
    return group === null
      ? forImage(session, await wanted())
      : createGroupTarget(session, group, adoptedDeployment(session));
  };
  const isInGroup =
    group !== null || (runUnderWay(last) !== null && last.progress.plan?.strategy === 'group');
  const admitted: AdmittedCluster = {
    ...managed,
    scope: { records, hints, request: { command, release } },
    preview: async () => ({
      hasChanges: false,
      result: {},
      target: await openTarget(createPreviewTarget),
    }),
    check: () => openTarget(adoptedTarget),
    prepare: (checked) => prepare(parts, checked),
    previous: async () => {
      const target = await loadRollbackTarget(account, cluster.name, last.progress);
      // A cluster that was adopted again may have gained data on the root volumes that a rollback discards.
      requireUpgradable(account, cluster);
      return { ...admitted, check: async (request) => checkRollback(await connect(), target, request) };
    },
    rollBack: isInGroup ? undefined : async () => rollBackCluster(await parts.reread()),
    resume: async () => adoptedDeployment(await connect()),
    checkAbort: async () => refuseStranded((await connect()).opened.observationPorts, last.progress, hints),
  };
  return admitted;
}

async function loadAdoptedFinalizer(
  { account, cluster }: Omit<AdoptedSession, 'opened'>,
  connect: () => Promise<AdoptedSession>,
): Promise<Finalizer | null> {
  const { finalization } = await loadAdoptableService(account.services, cluster.service);
  if (finalization === undefined) return null;
  return {
    finalization,
    withMembers: async (work) => {
      const session = await connect();
      return work({
        connection: session.opened.connection,
        clock: session.opened.observationPorts.clock,
        observe: (maxObservations) => observeAdopted(session, maxObservations),
        deployedVersion: () => Promise.resolve(null),
      });
    },
  };
}

async function resolveNamedTarget(
  { account, cluster }: Omit<AdoptedSession, 'opened'>,
  { image, serviceVersion }: AdoptedOptions,
): Promise<RolloutTarget> {
  if (image === undefined)
    throw CommandFailed.ofInput(
      'The option --image is required: an AMI ID, an AMI name or an SSM parameter. For members in an Auto Scaling group, --template-version or --launch-configuration can replace it.',
    );
  return {
    image: await chooseAdoptedImage(account, cluster, image),
    ...(serviceVersion === undefined ? {} : { serviceVersion }),
  };
}

/** Returns the upgrade target for the `plan` command. It runs the checks of {@link prepare}, except those that launch a trial instance. */
function createPreviewTarget(session: AdoptedSession, wanted: RolloutTarget): Target {
  const { account, cluster, acceptedLosses } = session;
  const target = adoptedTarget(session, wanted);
  return {
    ...target,
    checkPlan: async (planned) => {
      await target.checkPlan(planned);
      if (planned.kind !== 'planned') return;
      await checkReplacement(account, cluster, planned.plan, 'preview');
      await previewImageCheck(account, { cluster, image: wanted.image, acceptedLosses });
    },
  };
}

/**
 * Checks that a rollback is possible, and returns its target. While a run is unfinished, it checks only the versions and returns null,
 * because the root volumes to restore are known only after that run is aborted.
 */
async function checkRollback(
  session: AdoptedSession,
  wanted: Required<RolloutTarget>,
  { last }: RolloutRequest,
): Promise<Target | null> {
  const { progress } = last;
  if (progress.phase.kind !== 'aborting') await requireDowngradable(session, progress, wanted.serviceVersion);
  await requireOwnVersions(session, wanted);
  return runUnderWay(last) === null ? adoptedTarget(session, wanted) : null;
}

async function prepare(
  { account, cluster, acceptedLosses, connect }: AdoptedParts,
  checked: CheckedRollout | null,
): Promise<Target> {
  if (checked === null)
    throw CommandFailed.of(
      'under-way',
      4,
      'Another run has started in the meantime.',
      account.hints.other('status'),
    );
  const { target, planned } = checked;
  if (planned.kind === 'nothing-to-do') {
    await (await connect()).opened.group?.store();
    // A killed command may have left Auto Scaling suspended.
    await resumeGroups(account, cluster);
    return target;
  }
  const { plan } = planned;
  // A successor holds no data until it joins, and the old member stays until it is proved, so its image needs no trial.
  if (plan.strategy === 'group') return target;
  await checkReplacement(account, cluster, plan, 'run');
  if (plan.intent === 'upgrade')
    await requireSafeImage(account, { cluster, image: plan.image, acceptedLosses });
  return target;
}
