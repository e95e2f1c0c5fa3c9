import { type FinalizationEntry, S3FinalizationJournal } from '@moult/aws/internal';
import {
  describeProblems,
  errorMessage,
  FailureWatch,
  listFailures,
  listProblems,
  type Outcome,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';
import {
  CommandFailed,
  type ExitCode,
  type Finalization,
  type PendingFinalization,
  type Reason,
} from '@moult/service';
import { cautionLine } from '../messages/plan-lines.js';
import { adoptedBackups, chooseBackup, warnInPrompt } from './backup-choice.js';
import type { Confirm } from './confirm-write-loss.js';
import { refuseFailedMembers } from './diagnosis/remedies.js';
import { observeCurrentRun, type ObservedRun } from '../state/current-run.js';
import {
  describeUnfinished,
  readFinalizations,
  unfinishedFinalization,
} from '../state/finalization-record.js';
import { admitCommand, fenceRuns, withOperation } from '../state/with-operation.js';
import { createDecline } from '../messages/outcome.js';
import { runningVersions } from './finalization-state.js';
import type { ManagedCluster, Members } from './managed-cluster.js';

/** The default time for a finalization to reach every member (ms). Afterwards the command stops, and can be run again. */
const deadlineMs = 300_000;

/** The timeout of one request (ms), shorter than the lease so that the request ends while the lease is held. */
const callMs = 30_000;

/**
 * The polling interval (ms) is the fraction `share` of the time waited so far, between `least` and `most`. `most` is shorter than the
 * lease.
 */
const pollMs = { least: 1_000, most: 15_000, share: 1 / 300 } as const;

/** A cluster with open connections to its members. */
interface Finalizing extends Pick<ManagedCluster, 'records' | 'runner'> {
  readonly finalization: Finalization;
  readonly members: Members;
}

/** The state of a cluster that may be finalized. */
interface Assessment {
  readonly last: ObservedRun;
  /** The service version that every member runs. */
  readonly serviceVersion: string;
  readonly pending: PendingFinalization | null;
  /** The unfinished finalization of this version. */
  readonly resumed: FinalizationEntry | null;
  /** An unfinished finalization of a version that the members no longer run. */
  readonly obsolete: FinalizationEntry | null;
}

/** How to take the backup that precedes a finalization, or why Moult takes none. `requested` is false if the operator has declined it. */
export type FinalizationBackup = { readonly requested?: boolean | undefined } & (
  | { readonly take: () => Promise<void>; readonly whyNone?: undefined }
  | { readonly take?: undefined; readonly whyNone: string }
);

/** Why the members are not ready. */
interface Blocker {
  readonly reason: Reason;
  readonly because: string;
}

/**
 * Finalizes the last upgrade, which rules out a rollback, or resumes an unfinished finalization. Omit `backup` for an adopted cluster.
 * @throws {CommandFailed} (4) if the cluster is not ready; (3) if the finalization has begun and is unfinished.
 */
export async function finalizeCluster(
  cluster: ManagedCluster,
  confirm: Confirm,
  backup: FinalizationBackup = { whyNone: adoptedBackups },
): Promise<void> {
  const { runner, records, context, last, scope } = cluster.forCommand('finalize');
  await admitCommand(scope, { last });
  if (['nothing-yet', 'stack-unfinished', 'stack-lost', 'no-machines'].includes(cluster.situation.kind)) {
    const because = `There is no cluster in ${context.environment} to finalize.`;
    throw CommandFailed.of('no-cluster', 4, because, runner.hints.other('status'));
  }
  const finalizer = await cluster.finalizer();
  if (finalizer === null) {
    runner.say('nothing to finalize: no finalization step is defined for this service');
    return;
  }
  return finalizer.withMembers(async (members) => {
    const finalizing = { runner, records, finalization: finalizer.finalization, members };
    const shown = await assess(finalizing);
    const target = targetOf(shown);
    if (target !== undefined) {
      for (const line of changeLines(shown)) runner.say(line);
      const whyNoBackup = shown.resumed === null ? backup.whyNone : 'an unfinished finalization is resumed';
      const choice = chooseBackup({ isIrreversible: true, whyNoBackup }, backup.requested);
      if (!(await confirm(warnInPrompt(`Finalize ${context.environment} to ${target}?`, choice))))
        throw createDecline();
      if (choice.kind === 'taken') await backup.take?.();
    }
    if (target !== undefined || shown.obsolete !== null)
      await withOperation(scope, runner, ({ still }) => carryOut(finalizing, shown, still));
    runner.say(target === undefined ? 'nothing to finalize' : `done: every member is finalized to ${target}`);
  });
}

function targetOf({ resumed, pending }: Assessment): string | undefined {
  return resumed?.target ?? pending?.target;
}

function changeLines({ serviceVersion, resumed, pending }: Assessment): readonly string[] {
  return [
    `every member is healthy and runs ${serviceVersion}`,
    ...(resumed === null ? [] : [`${describeUnfinished(resumed)}, and will be resumed`]),
    ...(pending === null ? [] : [`finalizing will ${pending.change}`, cautionLine(pending.consequence)]),
  ];
}

/** Reads the run and finalization history and observes the members, to decide whether the cluster can be finalized. Changes nothing. */
async function assess(finalizing: Finalizing): Promise<Assessment> {
  const { records, runner, members, finalization } = finalizing;
  const last = await observeCurrentRun(records);
  const begun = unfinishedFinalization(await readFinalizations(records));
  const { service: seen } = await members.observe();
  const [serviceVersion = ''] = runningVersions(seen);
  const resumed = begun?.serviceVersion === serviceVersion ? begun : null;
  const pending = finalization.pending(seen);
  const blockers = [
    ...memberBlockers(seen, members.connection.nodes, (await members.deployedVersion()) ?? serviceVersion),
    // Unsafe settings block only a new finalization, because a partly applied one may itself be reported as unsafe.
    ...(pending === null || resumed !== null ? [] : unsafeSettings(seen)),
  ];
  if (blockers.length === 0)
    return { last, serviceVersion, pending, resumed, obsolete: resumed === null ? begun : null };
  throw CommandFailed.of(
    [...new Set(blockers.map(({ reason }) => reason))],
    4,
    [
      'Finalizing requires every member to be healthy and to run the deployed version.',
      ...blockers.map(({ because }) => because),
    ],
    runner.hints.other('status'),
  );
}

/**
 * Lists the members that are unhealthy or run another version. Safety rule: a service may finalize without waiting for all members, which
 * would cut off one that runs another version.
 */
function memberBlockers(
  seen: ObservedService,
  nodes: readonly string[],
  version: string,
): readonly Blocker[] {
  return nodes.flatMap((node): readonly Blocker[] => {
    const answer = seen.members.find((member) => member.node === node)?.answer;
    const unhealthy = (what: string): Blocker[] => [
      { reason: 'member-unhealthy', because: `${node} ${what}.` },
    ];
    if (answer?.kind !== 'answered')
      return unhealthy(`does not answer: ${answer?.because ?? 'not observed'}`);
    if (!answer.healthy)
      return unhealthy(`is not healthy: ${describeProblems(listProblems({ node, answer }))}`);
    const unknown = answer.voters.filter((voter) => !nodes.includes(voter));
    if (unknown.length > 0) return unhealthy(`lists members that cannot be checked: ${unknown.join(', ')}`);
    if (answer.version === version) return [];
    return [{ reason: 'version-mismatch', because: `${node} runs ${answer.version}, not ${version}.` }];
  });
}

function unsafeSettings({ unsafe }: ObservedService): readonly Blocker[] {
  return unsafe.map(({ node, setting, value, because }) => ({
    reason: 'unsafe-setting',
    because: `${node}: ${setting} = ${value}: ${because}.`,
  }));
}

/**
 * Performs the finalization under the lease. Safety rule: the cluster is checked again first, because the confirmation prompt may have been
 * open for hours.
 */
async function carryOut(
  finalizing: Finalizing,
  shown: Assessment,
  still: () => Promise<void>,
): Promise<void> {
  const { records, runner } = finalizing;
  const fresh = await assess(finalizing);
  const { last, serviceVersion, resumed, obsolete } = fresh;
  const target = targetOf(fresh);
  if (target !== targetOf(shown) || serviceVersion !== shown.serviceVersion)
    throw changedMeanwhile('stale-plan', 4, finalizing);
  const record = async (event: Omit<FinalizationEntry, 'at' | 'by' | 'run'>): Promise<void> => {
    const journal = new S3FinalizationJournal(records.s3, records.place);
    const history = await journal.read();
    const run = last.pointer.record?.run ?? null;
    await still();
    const entry = { ...event, run, by: runner.holder, at: runner.now().toISOString() };
    if ((await journal.append(entry, history)) === 'taken')
      throw changedMeanwhile('overtaken', 3, finalizing);
  };
  runner.interrupts.first.throwIfAborted();
  if (obsolete !== null)
    await record({ ...obsolete, kind: 'abandoned', because: `the members run ${serviceVersion}` });
  if (target === undefined) return;
  if (resumed === null) await record({ kind: 'begun', target, serviceVersion });
  if ((await fenceRuns(records, runner.holder, last.pointer)) === 'taken')
    throw changedMeanwhile('other-plan', 3, finalizing);
  const end = await applyAndVerify(finalizing, { target, serviceVersion }, still);
  if (end.kind === 'verified') return record({ kind: 'finished', target, serviceVersion });
  // If the service refuses the very first request, the finalization is abandoned, which allows a rollback again. A resumed one is not,
  // because an earlier request may have had an effect.
  if (end.kind === 'refused' && resumed === null) {
    await record({ kind: 'abandoned', target, serviceVersion, because: end.because });
    throw CommandFailed.of('call-refused', 4, `The service refused to finalize: ${end.because}`);
  }
  const because = `The finalization to ${target} is unfinished: ${end.because}`;
  throw CommandFailed.of('finalization-unfinished', 3, because, runner.hints.again);
}

function changedMeanwhile(reason: Reason, code: ExitCode, { runner }: Finalizing): CommandFailed {
  return CommandFailed.of(
    reason,
    code,
    'The cluster has changed in the meantime.',
    runner.hints.other('status'),
  );
}

/** The result of requesting the finalization. `refused` means that the first request was refused, so nothing was changed. */
type End =
  | { readonly kind: 'verified' }
  | { readonly kind: 'refused' | 'unfinished'; readonly because: string };

/** Requests the finalization until the service acknowledges it, then polls until every member is healthy and reports it. */
async function applyAndVerify(
  { members, finalization, runner }: Finalizing,
  { target, serviceVersion }: Pick<FinalizationEntry, 'serviceVersion' | 'target'>,
  still: () => Promise<void>,
): Promise<End> {
  const { clock, connection } = members;
  const request = async (): Promise<Outcome> => {
    await still();
    return finalization
      .apply(connection, target, { token: `finalize-${target}`, notAfter: clock.now() + callMs })
      .catch((error: unknown) => ({ kind: 'unknown', because: errorMessage(error) }) as const);
  };
  const started = clock.now();
  const limitMs = finalization.deadlineMs ?? deadlineMs;
  let deadline = started + limitMs;
  const report = progressReporter((line) => {
    runner.say(line);
    deadline = clock.now() + limitMs;
  });
  const watch = new FailureWatch();
  let outcome = await request();
  if (outcome.kind === 'refused') return outcome;
  for (;;) {
    if (outcome.kind === 'refused') return { kind: 'unfinished', because: outcome.because };
    const observation = await members.observe(1);
    const seen = observation.service;
    refuseFailedMembers(watch.confirm(observation.at, listFailures(observation)), runner.hints);
    const [blocker] = memberBlockers(seen, connection.nodes, serviceVersion);
    if (blocker === undefined && outcome.kind === 'done' && finalization.pending(seen) === null)
      return { kind: 'verified' };
    if (clock.now() >= deadline) return { kind: 'unfinished', because: waitingFor(blocker, outcome) };
    runner.interrupts.first.throwIfAborted();
    report(outcome);
    if (blocker === undefined && outcome.kind !== 'done') outcome = await request();
    await clock.sleep(Math.min(pollMs.most, Math.max(pollMs.least, (clock.now() - started) * pollMs.share)));
  }
}

/** Reports each new stage of the service's work once. A stage that returns is no progress. */
function progressReporter(say: (line: string) => void): (outcome: Outcome) => void {
  const stages = new Set<string>();
  return (outcome) => {
    if (outcome.kind !== 'again' || stages.has(outcome.because)) return;
    stages.add(outcome.because);
    say(outcome.because);
  };
}

function waitingFor(blocker: Blocker | undefined, outcome: Outcome): string {
  return blocker?.because ?? (outcome.kind === 'done' ? 'not every member reports it.' : outcome.because);
}
