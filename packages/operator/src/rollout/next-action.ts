import type { RunRecord } from '@moult/aws/internal';
import { describeRun } from '../state/describe-operation.js';
import { recoveryCommand, type RecoveryContext, keepsVersion } from './recovery-command.js';
import { refused, type RefusedAction } from './refused-action.js';
import { isOngoing, type Situation } from './situation.js';

/** Continue the unfinished run. */
type Resume = { readonly kind: 'resume'; readonly record: RunRecord };
/** Plan a new run. */
type Roll = { readonly kind: 'roll' };
/** Write the request into the journal, then continue the run unless another runner does. */
type RecordAndResume = { readonly kind: 'record-and-resume'; readonly record: RunRecord };

/**
 * The actions of the commands that plan, begin or control a run.
 */
export interface Actions {
  /** `make`: apply Terraform, then create or repair the nodes. */
  readonly create: { readonly kind: 'make'; readonly intent: 'create' | 'heal' } | Resume;
  readonly plan: { readonly kind: 'show' };
  readonly upgrade: Roll | Resume;
  /** `abort-and-roll`: the unfinished run is aborted first. */
  readonly rollback:
    | Roll
    | Resume
    | {
        readonly kind: 'abort-and-roll';
        readonly record: RunRecord;
        readonly abort: 'to-record' | 'recorded';
      };
  readonly replace: Roll | Resume;
  readonly restart: Roll | Resume;
  readonly rotate: Roll | Resume;
  readonly pause: { readonly kind: 'record'; readonly record: RunRecord };
  readonly resume: Resume | RecordAndResume;
  readonly abort: Resume | RecordAndResume;
}

/** The commands whose action depends on the situation. */
export type ActionCommand = keyof Actions;

/** The release and the environment of a command. */
export interface CommandContext extends RecoveryContext {
  /** The name of the previous release, if there is one. */
  readonly previous: string | undefined;
  /** Whether the last run records an image for a rollback to return to. */
  readonly hasRollbackImage?: boolean;
  readonly environment: string;
  /** `s3://bucket/key` of Terraform's state. */
  readonly state: string;
}

/** Every cluster state except a lost Terraform state, in which all these commands are refused. */
type Known = Exclude<Situation, { readonly kind: 'stack-lost' }>;

/** The state of a cluster whose unfinished operations have admitted a command. */
interface Admitted {
  readonly situation: Known;
  /** Whether the admission table says that the command resumes the unfinished run. */
  readonly resumesRun: boolean;
}

/** The action of an admitted command, or its refusal because of the cluster's instances and releases. Pure and total. */
export function nextAction<Kind extends ActionCommand>(
  command: Kind,
  admitted: Admitted,
  context: CommandContext,
): Actions[Kind] | RefusedAction {
  return actions[command](admitted, context);
}

type Decide<Action> = (admitted: Admitted, context: CommandContext) => Action | RefusedAction;

const actions: { readonly [Kind in ActionCommand]: Decide<Actions[Kind]> } = {
  create: resumeOr(create),
  plan: () => ({ kind: 'show' }),
  upgrade: resumeOr(upgrade),
  rollback: resumeOr(rollback),
  replace: resumeOr(replace),
  restart: resumeOr(restart),
  rotate: resumeOr(rotate),
  pause: ({ situation }, context) => pause(situation, context),
  resume: ({ situation }, context) => control('resume', situation, context),
  abort: ({ situation }, context) => control('abort', situation, context),
};

function resumeOr<Action>(
  begin: (situation: Known, context: CommandContext) => Action | RefusedAction,
): Decide<Action | Resume> {
  return ({ situation, resumesRun }, context) =>
    resumesRun && isOngoing(situation)
      ? { kind: 'resume', record: situation.record }
      : begin(situation, context);
}

function create(situation: Known, context: CommandContext): Actions['create'] | RefusedAction {
  if (isBare(situation)) return { kind: 'make', intent: 'create' };
  if (situation.kind === 'aborted-incomplete') {
    const { record } = situation;
    const isOwn = record.release === context.release && (isMaking(record) || keepsVersion(record));
    return isOwn || record.intent === 'scale'
      ? { kind: 'make', intent: 'heal' }
      : leftOut(situation, context);
  }
  const others =
    situation.kind === 'created' ? situation.releases.filter((one) => one !== context.release) : [];
  if (others.length === 0) return { kind: 'make', intent: 'heal' };
  const because = `${context.environment} exists and was created by ${others.join(' and ')}.`;
  return refused('other-release', because, context.hints.other('upgrade'));
}

function upgrade(situation: Known, context: CommandContext): Roll | RefusedAction {
  if (!isBare(situation)) return { kind: 'roll' };
  const because = `There is no cluster in ${context.environment} to upgrade.`;
  return refused('no-cluster', because, context.hints.other('create'));
}

/** Decides the action of `replace`. It is allowed after any run that has ended, whichever release the nodes run. */
function replace(situation: Known, context: CommandContext): Roll | RefusedAction {
  if (situation.kind === 'no-machines' || !isBare(situation)) return { kind: 'roll' };
  const because = `There is no cluster in ${context.environment} to repair.`;
  return refused('no-cluster', because, context.hints.other('create'));
}

/** Safety rule: a restart does not supersede the journal of a run that has left a node out, because that node's recovery may need it. */
function restart(situation: Known, context: CommandContext): Roll | RefusedAction {
  if (isBare(situation))
    return refused(
      'no-cluster',
      `There is no cluster in ${context.environment} to restart.`,
      context.hints.other('status'),
    );
  const isLeftOut = situation.kind === 'aborted-incomplete' && situation.record.purpose !== 'restart';
  return isLeftOut && !keepsVersion(situation.record) ? leftOut(situation, context) : { kind: 'roll' };
}

/** Only the release that launched all instances may rotate secrets, so that a rotation never upgrades. */
function rotate(situation: Known, context: CommandContext): Roll | RefusedAction {
  if (situation.kind === 'aborted-incomplete') {
    const { record } = situation;
    return record.release === context.release && keepsVersion(record)
      ? { kind: 'roll' }
      : leftOut(situation, context);
  }
  if (situation.kind !== 'created') return upgrade(situation, context);
  const { releases } = situation;
  if (releases.every((one) => one === context.release)) return { kind: 'roll' };
  const [only = '', ...more] = releases;
  const next =
    more.length === 0 ? context.hints.by(only, 'renew-certificates') : context.hints.other('upgrade');
  return refused(
    'other-release',
    `The instances of ${context.environment} run ${releases.join(' and ')}.`,
    next,
  );
}

function rollback(situation: Known, context: CommandContext): Actions['rollback'] | RefusedAction {
  const { previous, release, environment, hints } = context;
  if (previous === undefined && context.hasRollbackImage !== true) return firstRelease(release);
  if (isBare(situation)) {
    return refused(
      'no-cluster',
      `There is no cluster in ${environment} to roll back.`,
      hints.by(previous ?? release, 'create'),
    );
  }
  if (isOngoing(situation)) {
    const abort = situation.kind === 'aborting' ? 'recorded' : 'to-record';
    return { kind: 'abort-and-roll', record: situation.record, abort };
  }
  // An aborted creation cannot be rolled back, because the cluster ran no earlier release.
  if (situation.kind === 'aborted-incomplete' && isMaking(situation.record))
    return leftOut(situation, context);
  return { kind: 'roll' };
}

/** The refusal of a rollback when there is no previous release or image to return to. */
export function firstRelease(release: string): RefusedAction {
  return refused(
    'first-release',
    `${release} is the first release: there is nothing to roll back to.`,
    undefined,
    1,
  );
}

function pause(situation: Known, context: CommandContext): Actions['pause'] | RefusedAction {
  if (!isOngoing(situation)) return noRun('pause', context);
  const { kind } = situation;
  if (kind === 'under-way' || kind === 'paused') return { kind: 'record', record: situation.record };
  const because = `The run is ${kind === 'aborting' ? 'being aborted' : 'halted'}: there is nothing to pause.`;
  return refused('request-rejected', because, context.hints.other('status'), 1);
}

function control(
  kind: 'resume' | 'abort',
  situation: Known,
  context: CommandContext,
): Actions['resume'] | RefusedAction {
  if (!isOngoing(situation)) return noRun(kind, context);
  // The request is not written to the journal if the run is already aborting, which cannot be revoked, or if `resume` continues a run whose
  // process died without a pause.
  const isRecorded = situation.kind === 'aborting' || (kind === 'resume' && situation.kind === 'under-way');
  return { kind: isRecorded ? 'resume' : 'record-and-resume', record: situation.record };
}

/** Whether the cluster has no instances and no run in progress. */
function isBare(
  situation: Known,
): situation is Extract<Known, { readonly kind: 'nothing-yet' | 'stack-unfinished' | 'no-machines' }> {
  return ['nothing-yet', 'stack-unfinished', 'no-machines'].includes(situation.kind);
}

function isMaking({ intent }: RunRecord): boolean {
  return intent === 'create' || intent === 'heal';
}

function noRun(kind: string, { environment, hints }: CommandContext): RefusedAction {
  const because = `No run is under way in ${environment}: there is nothing to ${kind}.`;
  return refused('no-run', because, hints.other('status'), 1);
}

/** The refusal while an aborted run has left nodes out of service. Only `status` observes whether restoring them is safe. */
function leftOut(
  { record, left }: Extract<Known, { readonly kind: 'aborted-incomplete' }>,
  context: CommandContext,
): RefusedAction {
  const because = `${describeRun(record)} was aborted with ${left.join(', ')} still out. Run ${recoveryCommand(record, context, left).text} unless a node is unreachable.`;
  return refused('aborted-incomplete', because, context.hints.other('status'));
}
