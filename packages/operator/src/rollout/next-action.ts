import type { RunRecord } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { ExitCode, Reason } from '@moult/service';
import { reasonPlaceholder, type CommandHints } from '../render/command-hints.js';
import { recoveryCommand } from './recovery-command.js';
import { type OngoingRun, isOngoing, type Run, type Situation } from './situation.js';

/** The run in the journal, to its end. */
type Resume = { readonly kind: 'resume'; readonly run: Run };
/** A new run on a cluster that stands. */
type Roll = { readonly kind: 'roll'; readonly description: ClusterDescription };
/** The wish is written into the journal, where a runner at work reads it, and the run carried on here. */
type RecordAndResume = { readonly kind: 'record-and-resume'; readonly run: Run };

/**
 * What each command may do, by situation. `status`, `journal` and `destroy` are not here: they do the same in every one.
 */
export interface Actions {
  /** `make`: Terraform first, then a new run that makes the cluster or mends it. */
  readonly create:
    | { readonly kind: 'make'; readonly has: ClusterDescription | null; readonly intent: 'create' | 'heal' }
    | Resume;
  readonly plan:
    | { readonly kind: 'show-creation' }
    | { readonly kind: 'show-roll'; readonly description: ClusterDescription };
  readonly upgrade: Roll | Resume;
  /** `abort-and-roll`: the run in the journal is ended first, and the wish to do so recorded unless it is. */
  readonly rollback:
    | Roll
    | Resume
    | { readonly kind: 'abort-and-roll'; readonly run: Run; readonly wish: 'to-record' | 'recorded' };
  readonly 'renew-certificates': Roll | Resume;
  readonly pause: { readonly kind: 'record'; readonly run: Run };
  readonly resume: Resume | RecordAndResume;
  readonly abort: Resume | RecordAndResume;
}

/** Commands whose way depends on the situation. */
export type ActionCommand = keyof Actions;

/** Why not, and the one command that helps. */
export interface RefusedAction {
  readonly kind: 'refused';
  readonly reason: Reason;
  readonly exitCode: ExitCode;
  readonly because: string;
  readonly next?: string;
}

/** Who typed the command, and how its like is written down. */
export interface CommandContext {
  readonly release: string;
  /** Name of the release before, if there is one. */
  readonly previous: string | undefined;
  /** Whether the last run records an image for a rollback to return to. */
  readonly hasRollbackImage?: boolean;
  readonly environment: string;
  /** `s3://bucket/key` of Terraform's state. */
  readonly state: string;
  readonly typed: CommandHints;
}

/** Every situation but the one in which no command helps. */
type Known = Exclude<Situation, { readonly kind: 'stack-lost' }>;
/** Those in which no machine runs and none is on its way. */
type Bare = Extract<Known, { readonly kind: 'nothing-yet' | 'stack-unfinished' | 'no-machines' }>;

/** What a command does in a situation, and the next command where it does nothing. The one place; pure and total. */
export function nextAction<Kind extends ActionCommand>(
  command: Kind,
  situation: Situation,
  who: CommandContext,
): Actions[Kind] | RefusedAction {
  return situation.kind === 'stack-lost' ? lost(situation, who) : actions[command](situation, who);
}

const actions: {
  readonly [Kind in ActionCommand]: (situation: Known, who: CommandContext) => Actions[Kind] | RefusedAction;
} = {
  create,
  plan: (situation) =>
    isBare(situation) ? { kind: 'show-creation' } : { kind: 'show-roll', description: situation.description },
  upgrade,
  rollback,
  'renew-certificates': renewCertificates,
  pause,
  resume: (situation, who) => wish('resume', situation, who),
  abort: (situation, who) => wish('abort', situation, who),
};

function create(situation: Known, who: CommandContext): Actions['create'] | RefusedAction {
  if (isBare(situation)) {
    const has = situation.kind === 'no-machines' ? situation.description : null;
    return { kind: 'make', has, intent: 'create' };
  }
  if (isOngoing(situation)) {
    const { record } = situation;
    return mends(record, who) ? { kind: 'resume', run: situation } : underWay(record, who);
  }
  if (situation.kind === 'aborted-incomplete') {
    return mends(situation.record, who)
      ? { kind: 'make', has: situation.description, intent: 'heal' }
      : leftOut(situation, who);
  }
  const others = situation.releases.filter((one) => one !== who.release);
  if (others.length === 0) return { kind: 'make', has: situation.description, intent: 'heal' };
  const because = `${who.environment} exists and was made by ${others.join(' and ')}.`;
  return refused('other-release', because, who.typed.other('upgrade'));
}

function upgrade(situation: Known, who: CommandContext): Actions['upgrade'] | RefusedAction {
  if (isBare(situation)) {
    return refused(
      'no-cluster',
      `There is no cluster in ${who.environment} to upgrade.`,
      who.typed.other('create'),
    );
  }
  if (!isOngoing(situation)) return { kind: 'roll', description: situation.description };
  const { intent, release } = situation.record;
  const isOurs = release === who.release && intent !== 'create' && intent !== 'rollback';
  return isOurs ? { kind: 'resume', run: situation } : underWay(situation.record, who);
}

/** Only the release that all machines are of: to renew secrets is no upgrade. */
function renewCertificates(
  situation: Known,
  who: CommandContext,
): Actions['renew-certificates'] | RefusedAction {
  if (situation.kind === 'aborted-incomplete') return leftOut(situation, who);
  if (situation.kind !== 'created') return upgrade(situation, who);
  const { releases, description } = situation;
  if (releases.every((one) => one === who.release)) return { kind: 'roll', description };
  const [only = '', ...more] = releases;
  const next = more.length === 0 ? who.typed.by(only, 'renew-certificates') : who.typed.other('upgrade');
  return refused(
    'other-release',
    `The machines of ${who.environment} are of ${releases.join(' and ')}.`,
    next,
  );
}

function rollback(situation: Known, who: CommandContext): Actions['rollback'] | RefusedAction {
  const { previous, release, environment, typed } = who;
  if (previous === undefined && who.hasRollbackImage !== true) return firstRelease(release);
  if (isBare(situation)) {
    return refused(
      'no-cluster',
      `There is no cluster in ${environment} to roll back.`,
      typed.by(previous ?? release, 'create'),
    );
  }
  if (isOngoing(situation)) return rollbackDuring(situation, who);
  // What was never finished has no release to go back to.
  if (situation.kind === 'aborted-incomplete' && isMaking(situation.record)) return leftOut(situation, who);
  return { kind: 'roll', description: situation.description };
}

/** The refusal of a rollback that has nowhere to go. */
export function firstRelease(release: string): RefusedAction {
  return refused(
    'first-release',
    `${release} is the first release: there is nothing before it.`,
    undefined,
    1,
  );
}

function rollbackDuring(situation: OngoingRun, who: CommandContext): Actions['rollback'] | RefusedAction {
  const { record, kind } = situation;
  if (record.intent === 'rollback' && [who.previous, who.release].includes(record.release)) {
    return { kind: 'resume', run: situation };
  }
  const isOurs = record.release === who.release && record.intent !== 'create';
  if (!isOurs) return underWay(record, who);
  // A runner may be at work: it is asked to stop where no node is out, and not overtaken.
  if (kind === 'under-way') {
    return refused(
      'under-way',
      `${describeRun(record)} is under way.`,
      who.typed.other('pause', reasonPlaceholder),
    );
  }
  return { kind: 'abort-and-roll', run: situation, wish: kind === 'aborting' ? 'recorded' : 'to-record' };
}

function pause(situation: Known, who: CommandContext): Actions['pause'] | RefusedAction {
  if (!isOngoing(situation)) return noRun('pause', who);
  const { kind } = situation;
  if (kind === 'under-way' || kind === 'paused') return { kind: 'record', run: situation };
  const because = `The run is ${kind === 'aborting' ? 'being aborted' : 'halted'}: there is nothing to pause.`;
  return refused('request-rejected', because, who.typed.other('status'), 1);
}

function wish(
  kind: 'resume' | 'abort',
  situation: Known,
  who: CommandContext,
): Actions['resume'] | RefusedAction {
  if (!isOngoing(situation)) return noRun(kind, who);
  const { record } = situation;
  // The run goes to a release that this command does not hold.
  if (record.release !== who.release && record.release !== who.previous) {
    return refused(
      'under-way',
      `${describeRun(record)} is under way.`,
      who.typed.by(record.release, kind, reasonPlaceholder),
    );
  }
  // A run whose runner died is not paused, and an abort is not taken back: going on is all there is to do.
  const isOnItsWay = situation.kind === 'aborting' || (kind === 'resume' && situation.kind === 'under-way');
  return { kind: isOnItsWay ? 'resume' : 'record-and-resume', run: situation };
}

/** No machine runs. */
function isBare(situation: Known): situation is Bare {
  return !('description' in situation) || situation.kind === 'no-machines';
}

/** Whether `create` is the command for a run: it began it, or it mends what it made. */
function mends(record: RunRecord, who: CommandContext): boolean {
  return record.release === who.release && isMaking(record);
}

function isMaking({ intent }: RunRecord): boolean {
  return intent === 'create' || intent === 'heal';
}

function noRun(kind: string, { environment, typed }: CommandContext): RefusedAction {
  const because = `No run is under way in ${environment}: there is nothing to ${kind}.`;
  return refused('no-run', because, typed.other('status'), 1);
}

function underWay(record: RunRecord, who: CommandContext): RefusedAction {
  return refused('under-way', `${describeRun(record)} is under way.`, wayOn(record, who));
}

/** What an aborted run has left out is brought back first. */
function leftOut(
  { record, left }: Extract<Known, { readonly kind: 'aborted-incomplete' }>,
  who: CommandContext,
): RefusedAction {
  const because = `${describeRun(record)} was aborted with ${left.join(', ')} still out.`;
  return refused('aborted-incomplete', because, recoveryCommand(record, who));
}

function describeRun({ intent, release, since }: RunRecord): string {
  return `${intent} to ${release}, begun ${since},`;
}

/** The command that goes on with a run. */
function wayOn({ intent, release }: RunRecord, { previous, typed }: CommandContext): string {
  if (intent === 'rollback') {
    // A rollback goes to the release before, and is typed with the one it leaves.
    return previous === release ? typed.other('rollback') : typed.by(release, 'resume', reasonPlaceholder);
  }
  return typed.by(release, intent === 'heal' ? 'create' : intent === 'scale' ? 'upgrade' : intent);
}

function lost(
  { instances, record }: Extract<Situation, { readonly kind: 'stack-lost' }>,
  { environment, state, typed }: CommandContext,
): RefusedAction {
  if (instances.length > 0) {
    return refused(
      'stack-lost',
      `${instances.join(', ')} of ${environment} run, and Terraform's state does not know their stack: bring back an earlier version of ${state}.`,
    );
  }
  const described = record === null ? 'A run' : describeRun(record);
  return refused(
    'stack-lost',
    `${described} has not finished, and its stack was destroyed or its state is missing.`,
    typed.other('destroy'),
  );
}

function refused(reason: Reason, because: string, next?: string, exitCode: ExitCode = 4): RefusedAction {
  return { kind: 'refused', reason, exitCode, because, ...(next === undefined ? {} : { next }) };
}
