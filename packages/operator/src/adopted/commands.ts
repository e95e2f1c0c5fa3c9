import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Ask, knownRoots } from '@moult/rolling-upgrade';
import { recordControl } from '../rollout/control-run.js';
import { expectedLine } from '../rollout/expected.js';
import { runLines } from '../rollout/status.js';
import { CommandFailed, type ExitCode } from '@moult/service';
import { cautionLine, idleLines, planLines, printedPlan } from '../render/plan-lines.js';
import { isDone, reportRunEnd } from '../render/describe-run-end.js';
import { reasonPlaceholder } from '../render/command-hints.js';
import { currentRunAt, journalAt, type RunSeen, runUnderWay } from '../rollout/current-run.js';
import type { Account } from './cluster/account.js';
import { startAdoptedRun, resumeAdoptedRun, runRecordsOf, type AdoptedSession } from './adopted-run.js';
import {
  type PlannedAdoptedRollout,
  planAdoptedRollout,
  imageFor,
  type RolloutTarget,
  previousTarget,
} from './plan-adopted-rollout.js';
import { checkReplacement } from './check-replacement.js';
import { resumeGroups } from './suspended-groups.js';
import { rulesFor } from './cluster/members.js';
import { hasLiveRunner } from '../rollout/live-runner.js';
import { refuseDowngrade, writtenVersions } from './refuse-downgrade.js';
import { refuseStranded } from './refuse-stranded.js';
import { leaveSnapshots, pruneAdopted } from './old-snapshots.js';
import { openAdopted } from './open-adopted.js';
import { previewImageCheck, requireSafeImage } from './require-safe-image.js';
import { removeSentinels } from './sentinels.js';
import { type AdoptedCluster, forgetAdopted, listAdopted, readAdopted } from './cluster/record.js';

/** What an upgrade is to bring, as it was typed. */
export interface AdoptedUpgrade {
  /** An id, a name, or an SSM parameter. Absent: only a run that is under way is gone on with. */
  readonly image?: string;
  readonly serviceVersion?: string;
}

/**
 * The record of the cluster that was named.
 * @throws {CommandFailed} (1) with the names that there are.
 */
export async function adoptedCluster(account: Account, name: string): Promise<AdoptedCluster> {
  const { clients, stateBucket } = account;
  const found = await readAdopted(clients.s3, stateBucket, name);
  if (found !== null) return found;
  const names = await listAdopted(clients.s3, stateBucket);
  const known = names.length === 0 ? 'none is adopted here' : `there are ${names.join(', ')}`;
  throw CommandFailed.of('not-adopted', 1, `There is no adopted cluster ${name}: ${known}.`);
}

/** Says what an upgrade would do, in which order and why. Changes nothing. 2 when something would change. */
export async function planAdopted(
  account: Account,
  cluster: AdoptedCluster,
  wanted: AdoptedUpgrade,
  answer: (plan: unknown) => void,
): Promise<ExitCode> {
  const last = await currentRunAt(runRecordsOf(account, cluster));
  const runSummary = runUnderWay(last) === null ? [] : runLines(last, account.typed);
  for (const line of runSummary) account.say(line);
  const target = await targetOf(account, cluster, wanted);
  await using opened = await openAdopted(account, cluster);
  const considered = await planAdoptedRollout(account, cluster, { opened, intent: 'upgrade', target, last });
  if (considered.kind === 'nothing-to-do') {
    for (const line of idleLines(considered)) account.say(line);
    answer({ roll: null, cautions: considered.cautions });
    return 0;
  }
  const { plan, seen } = considered;
  const lines = [...planLines(plan, seen), expectedLine(plan)];
  for (const line of lines) account.say(line);
  await checkReplacement(account, cluster, plan, 'preview');
  await previewImageCheck(account, { cluster, image: target.image });
  answer({ roll: plan });
  return 2;
}

/** Gives every node the root volume of an image, one at a time, or goes on with an upgrade that was stopped. */
export async function upgradeAdopted(work: AdoptedSession, wanted: AdoptedUpgrade): Promise<ExitCode> {
  const { account, cluster } = work;
  const last = await currentRunAt(runRecordsOf(account, cluster));
  const record = runUnderWay(last);
  if (record !== null) {
    const image = last.progress.plan?.image;
    const asked = wanted.image === undefined ? undefined : await imageFor(account, cluster, wanted.image);
    if (record.intent === 'upgrade' && (asked === undefined || asked.id === image?.id))
      return goOnWith(work, last);
    throw underWayError(account, last);
  }
  return roll(work, 'upgrade', { target: await targetOf(account, cluster, wanted), last });
}

/** Goes back to what ran before the last upgrade; one without a live runner is aborted first, after every check that could refuse. */
export async function rollbackAdopted(work: AdoptedSession): Promise<ExitCode> {
  const { account, cluster } = work;
  const records = runRecordsOf(account, cluster);
  let last = await currentRunAt(records);
  const record = runUnderWay(last);
  if (record?.intent === 'rollback') return goOnWith(work, last);
  const target = previousTarget(last.progress);
  if (record !== null) {
    const { kind } = last.progress.phase;
    if (kind === 'running' && (await hasLiveRunner(records)))
      throw underWayError(account, last, account.typed.other('pause', reasonPlaceholder));
    if (kind !== 'aborting') {
      await refuseStranded(work, last);
      await requireWayBack(work, last, target.serviceVersion);
      await recordControl(account, journalAt(records, record.run), { kind: 'abort', because: 'rollback' });
    }
    const end = await resumeAdoptedRun(work, await currentRunAt(records));
    if (end.kind !== 'finished') return reportRunEnd(account, end, account.typed.other('rollback'));
    account.say(`the ${record.intent} is aborted`);
    last = await currentRunAt(records);
  }
  await requireWayBack(work, last, target.serviceVersion);
  return roll(work, 'rollback', { target, last });
}

async function requireWayBack(
  { cluster, opened }: AdoptedSession,
  { progress }: RunSeen,
  to: string,
): Promise<void> {
  const isOver = progress.phase.kind === 'finished';
  const written = await writtenVersions(opened.look, progress);
  if (isOver && written.size === 0) return;
  const seen = await opened.look.driver.look(cluster.nodes.map(({ name }) => name));
  // After the run, the rollback plan checks the members that respond.
  if (isOver && !seen.members.some(({ node, answer }) => answer.kind === 'silent' && written.has(node)))
    return;
  const more = isOver ? [] : ['The upgrade is not aborted.'];
  refuseDowngrade(rulesFor(cluster.service, seen, to), seen, { to, written }, more);
}

/** Records a wish; `resume` and `abort` are carried out here, unless a runner is at work. */
export async function controlAdopted(
  work: AdoptedSession,
  what: Pick<Ask, 'because' | 'kind'>,
): Promise<ExitCode> {
  const { account, cluster } = work;
  const records = runRecordsOf(account, cluster);
  const last = await currentRunAt(records);
  const record = runUnderWay(last);
  if (record === null)
    throw CommandFailed.of(
      'no-run',
      1,
      `No run is under way: there is nothing to ${what.kind}.`,
      account.typed.other('status'),
    );
  const { kind } = last.progress.phase;
  const isOnItsWay = kind === 'aborting' || (what.kind === 'resume' && kind === 'running');
  if (!isOnItsWay) {
    if (what.kind === 'abort') await refuseStranded(work, last);
    await recordControl(account, journalAt(records, record.run), what);
    account.say(`${what.kind} is recorded: ${what.because}`);
  }
  if (what.kind !== 'pause') return goOnWith(work, await currentRunAt(records));
  account.say('the runner stops at its next safe point');
  return 0;
}

/**
 * Forgets a cluster. Its machines, volumes and tags are as its owner has them.
 * @throws {CommandFailed} (4) while a run is under way.
 */
export async function releaseAdopted(
  account: Account,
  cluster: AdoptedCluster,
  snapshots: 'keep' | 'remove',
): Promise<ExitCode> {
  const last = await currentRunAt(runRecordsOf(account, cluster));
  if (runUnderWay(last) !== null) throw underWayError(account, last);
  await resumeGroups(account, cluster);
  await removeSentinels(account, cluster);
  await leaveSnapshots(account, cluster, snapshots);
  // Those of the service itself hold everything that it knows, tokens included.
  const own = join(account.folder, cluster.name, 'snapshots');
  if (snapshots === 'remove') await rm(own, { recursive: true, force: true });
  else if (await isThere(own))
    account.say(`the service's own snapshots stay in ${own}, with all its data: remove them`);
  await forgetAdopted(account.clients.s3, account.stateBucket, cluster.name);
  account.say(`${cluster.name} is no longer known here; nothing of it was changed`);
  return 0;
}

async function isThere(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}

async function targetOf(
  account: Account,
  cluster: AdoptedCluster,
  wanted: AdoptedUpgrade,
): Promise<RolloutTarget> {
  if (wanted.image === undefined)
    throw CommandFailed.of(
      'invalid-input',
      1,
      'Which image? Give --image with an id, a name or an SSM parameter.',
    );
  const image = await imageFor(account, cluster, wanted.image);
  return { image, ...(wanted.serviceVersion === undefined ? {} : { serviceVersion: wanted.serviceVersion }) };
}

async function roll(
  work: AdoptedSession,
  intent: 'rollback' | 'upgrade',
  { target, last }: { readonly target: RolloutTarget; readonly last: RunSeen },
): Promise<ExitCode> {
  const { account, cluster, opened } = work;
  const considered = await planAdoptedRollout(account, cluster, { opened, intent, target, last });
  if (considered.kind === 'nothing-to-do') {
    // Held off by a command that was killed after its run was over; whoever has something to do holds them off again.
    await resumeGroups(account, cluster);
    return idle(account, considered);
  }
  await checkReplacement(account, cluster, considered.plan, 'run');
  if (intent === 'upgrade') await requireSafeImage(account, { cluster, image: target.image });
  for (const line of printedPlan(considered.plan)) account.say(line);
  const end = await startAdoptedRun(work, considered.plan, last);
  if (isDone(end)) {
    const { progress } = await currentRunAt(runRecordsOf(account, cluster));
    await pruneAdopted(account, cluster, knownRoots(progress));
  }
  return reportRunEnd(account, end, account.typed.other('rollback'));
}

function idle(
  { say }: Account,
  considered: Extract<PlannedAdoptedRollout, { kind: 'nothing-to-do' }>,
): ExitCode {
  say(`nothing to do: ${considered.because.join('; ')}`);
  for (const caution of considered.cautions) say(cautionLine(caution));
  return 0;
}

async function goOnWith(work: AdoptedSession, last: RunSeen): Promise<ExitCode> {
  const { account } = work;
  const { record } = last.pointer;
  account.say(
    `resuming ${record?.intent ?? 'a run'} to ${record?.release ?? ''}, begun ${record?.since ?? ''}`,
  );
  const end = await resumeAdoptedRun(work, last);
  return reportRunEnd(account, end, account.typed.other('rollback'));
}

function underWayError(
  { typed }: Account,
  { pointer }: RunSeen,
  next: string = typed.other('status'),
): CommandFailed {
  const { intent, release, since } = pointer.record ?? { intent: 'A run', release: '', since: '' };
  return CommandFailed.of('under-way', 4, `${intent} to ${release}, begun ${since}, is under way.`, next);
}
