import { type Halt, isDescriptionMistake, isMemberFailure, type NextCommand } from '../journal/halt.js';
import { guardFound } from '../journal/guard-left.js';
import { subjectOf } from '../journal/progress.js';
import { no, type Verdict } from '../journal/verdict.js';
import { describeFailures } from '../model/failures.js';
import { closing, type StepName, type Subject } from '../model/step-name.js';
import { halfConverted, listNodesWithoutVolume, needsOnlyRebuild, servesAsBefore } from './data-site.js';
import { downgradeRefusal } from './downgrade.js';
import { findBlockingFailures, type Waiting } from './failed-members.js';
import { hasBegunRemoval, keepsOldMember } from './group-site.js';
import { putCausesFirst } from './member-causes.js';
import { moveOf, nodeSite, nodesOut, type Situation } from './site.js';
import { whatIsSafe } from './what-is-safe.js';

/** The step at which a run halts, and the cause. */
interface Stuck {
  readonly subject: Subject;
  readonly step: StepName;
  readonly because: string;
  readonly evidence: readonly Verdict[];
}

/** Builds a halt for the operator, with the evidence, the current state of the data, and the commands to run next. */
export function haltFor(situation: Situation, stuck: Stuck): Halt {
  // During any other run, `rollback` would resume that run, or undo an earlier one.
  const usual = adviseOnImage(situation, stuck, nextCommands(situation, stuck)).filter(
    ({ command }) => command !== 'rollback' || situation.plan.intent === 'upgrade',
  );
  // Resuming would revoke the abort, whereas a second abort skips this step.
  const isAborting =
    situation.progress.phase.kind === 'aborting' && ['restore-guard', 'undo-calls'].includes(stuck.step);
  const next = isAborting ? usual.toReversed() : usual;
  const evidence = putCausesFirst(situation, stuck.subject, stuck.evidence);
  return { ...stuck, evidence, safe: whatIsSafe(situation, stuck.subject), next };
}

const toCorrect = '; then correct the description, and start a new run';

/** The halt of a step that waits for failed members. Null if it waits for none. */
export function haltForFailures(situation: Situation, waiting: Waiting): Halt | null {
  const failures = findBlockingFailures(situation, waiting);
  if (failures.length === 0) return null;
  const { subject, step } = waiting;
  const because = describeFailures(failures);
  const causes = failures.map((one) => no('member-health', one.because, { problem: one.kind }));
  const halt = haltFor(situation, { subject, step, because, evidence: [...causes, ...waiting.open] });
  // A run stops no member once its description has changed, and no member needs a repair.
  if (isDescriptionMistake(halt)) {
    const aborts = halt.next
      .filter(({ command }) => command === 'abort')
      .map((abort) => ({ ...abort, when: abort.when + toCorrect }));
    return { ...halt, next: [...aborts, ...halt.next.filter(({ command }) => command !== 'abort')] };
  }
  const others = failures.flatMap(({ node }) => (node === subject ? [] : node)).join(', ');
  if (others === '') return halt;
  const when = `to end the run here, so that ${others} can be repaired${guardAfterAbort(situation, step)}`;
  return { ...halt, next: [{ command: 'abort', when }] };
}

/** The steps that test the image. If the first node halts in one of them, the image is probably bad. */
const trialSteps: ReadonlySet<StepName> = new Set<StepName>(['start-service', 'after-start', 'prove']);

/** The commands to suggest after a halt, most likely remedy first. */
function nextCommands(situation: Situation, stuck: Stuck): readonly NextCommand[] {
  const { subject, step } = stuck;
  const { plan, progress } = situation;
  const resume: NextCommand = {
    command: 'resume',
    when: 'once the cause is fixed: the run resumes where it stopped',
  };
  if (plan.strategy === 'group') return adviseOnGroup(situation, stuck, resume);
  const converting = adviseOnConversion(situation, { subject, step }, resume);
  if (converting !== null) return converting;
  const { stage, root } = subjectOf(progress, subject);
  const abort: NextCommand = {
    command: 'abort',
    when: `to end the run here${guardAfterAbort(situation, step)}`,
  };
  const rollback: NextCommand = {
    command: 'rollback',
    when: 'to end the run here and roll back to the previous image',
  };
  const usual = wouldRecur(stuck) ? [abort, resume] : [resume, abort];
  if (stage === 'before') return usual;
  // The node is already on its old root volume, so it needs no rollback plan.
  if (stage === 'proven' && root?.course === 'back')
    return [{ ...resume, when: `once the cause is fixed: ${subject} gets the new root volume again` }, abort];
  const isSuspect = plan.moves.some(
    (move) => move.canary && move.node === subject && othersAnswer(situation, subject),
  );
  // If an upgrade halts while its first node tests the image, suggest a rollback first: resuming with a bad image would halt again.
  const isOnTrial = isSuspect && trialSteps.has(step) && plan.forms === 'no' && plan.intent === 'upgrade';
  return isOnTrial ? [rollback, resume, abort] : [...usual, rollback];
}

/** A group's run has no rollback. Until the old member's removal has begun, its abort is one for the current node. */
function adviseOnGroup(situation: Situation, stuck: Stuck, resume: NextCommand): readonly NextCommand[] {
  const { subject, evidence } = stuck;
  const abort = (when: string): NextCommand => ({ command: 'abort', when });
  if (subjectOf(situation.progress, subject).stage !== 'out') return [resume, abort('to end the run here')];
  const retry = abort(
    'once the cause is fixed, to try again and end the run; a third abort ends it as it is',
  );
  if (keepsOldMember(situation, subject)) return [retry];
  if (hasBegunRemoval(situation, subject) || situation.progress.phase.kind === 'aborting')
    return [resume, retry];
  const withdraw = abort(`to remove the successor, keep ${subject}, and end the run`);
  const isSuccessorBad =
    wouldRecur(stuck) || evidence.some(({ kind, on }) => kind === 'no' && on !== 'group-unchanged');
  return isSuccessorBad ? [withdraw, resume] : [resume, withdraw];
}

/** Resuming would meet a failed member again, or repeat the call that has silenced one. */
function wouldRecur(stuck: Stuck): boolean {
  return (
    isMemberFailure(stuck) || stuck.evidence.some(({ kind, on }) => kind === 'no' && on === 'calls-sent')
  );
}

/** The commands to suggest while the data is half converted. Null if the usual ones apply. */
function adviseOnConversion(
  situation: Situation,
  { subject, step }: Pick<Stuck, 'step' | 'subject'>,
  resume: NextCommand,
): readonly NextCommand[] | null {
  const half = halfConverted(situation);
  if (half === null) return null;
  const lost = half === closing ? listNodesWithoutVolume(situation).join(', ') : '';
  if (lost !== '')
    return needsOnlyRebuild(situation)
      ? [{ command: 'abort', when: `to end the run here, and then replace ${lost} with --rebuild` }]
      : [resume, abortWithout(lost)];
  if (step === 'restore-data' && servesAsBefore(situation))
    return [{ command: 'abort', when: 'to keep the converted data, and then repair the cluster' }, resume];
  // A member whose conversion fails reverts its data by itself. Afterwards, an abort would leave members that cannot form a cluster.
  if (step === 'convert-data') return null;
  return subject === half ? [resume] : [resume, abortWithout(subject)];
}

/** If an image lacks something and the service forbids the downgrade, the remedy is a corrected image instead of a rollback. */
function adviseOnImage(
  situation: Situation,
  { subject, step, evidence }: Stuck,
  usual: readonly NextCommand[],
): readonly NextCommand[] {
  const isLacking =
    situation.plan.strategy !== 'group' &&
    step === 'prove' &&
    evidence.some(({ kind, on }) => kind === 'no' && on === 'image-fits-data');
  if (!isLacking || downgradeRefusal(nodeSite(situation, moveOf(situation.plan, subject))) === null)
    return usual;
  return [
    {
      command: 'abort',
      when: `to end the run here, and then upgrade to a corrected image${guardAfterAbort(situation, step)}`,
    },
    ...usual.filter(({ command }) => command === 'resume'),
  ];
}

/** Safety rule: while another member does not answer, a halt says nothing about the image, and a rollback would replace that member too. */
function othersAnswer({ observation }: Situation, subject: Subject): boolean {
  return observation.service.members.every(
    ({ node, answer }) => node === subject || answer.kind === 'answered',
  );
}

/** The suggestion for a node that lost its instance during a data conversion and cannot get a new one. */
function abortWithout(node: string): NextCommand {
  const undo = 'sudo /usr/lib/moult/convert-data undo';
  return {
    command: 'abort',
    when: `if ${node} cannot come back: first run ${undo} on another node, which continues with the unconverted data`,
  };
}

/** A message suffix that says whether an abort re-enables automatic member removal. Empty if the run did not disable it. */
function guardAfterAbort(situation: Situation, step: StepName): string {
  if (guardFound(situation.progress) === null) return '';
  const out = nodesOut(situation);
  if (out.length > 0) return `; automatic removal of members stays off until ${out.join(', ')} is back`;
  return step === 'restore-guard'
    ? '; automatic removal of members stays off until the next run restores it'
    : '; the settings for automatic removal of members are restored';
}
