import type { Entry, Fact } from './fact.js';
import { type Halt, isMemberFailure } from './halt.js';
import { IllegalFact } from './illegal-fact.js';
import type { Phase, Progress, SubjectProgress } from './progress.js';

type PhaseFact = Extract<Fact, { readonly kind: 'halted' | 'paused' | 'resumed' | 'aborted' | 'finished' }>;

/** The run phases in which each phase-changing journal event is valid. */
const legal: Readonly<Record<PhaseFact['kind'], readonly Phase['kind'][]>> = {
  halted: ['running', 'paused', 'aborting'],
  paused: ['running', 'paused'],
  resumed: ['paused', 'halted'],
  aborted: ['running', 'paused', 'halted'],
  finished: ['running', 'aborting'],
};

/** Applies a phase-changing journal event. Only `resumed` restarts deadlines and attempt limits: the operator has fixed the cause. */
export function nextPhase(progress: Progress, fact: PhaseFact, entry: Entry): Progress {
  const from = progress.phase;
  if (!legal[fact.kind].includes(from.kind)) throw new IllegalFact(entry, `the run is ${from.kind}`);
  const restarted =
    fact.kind === 'resumed' ? { subjects: forgiven(progress.subjects), resumedAt: entry.at } : {};
  const fixed = fact.kind === 'resumed' && from.kind === 'halted' ? recordFix(from.halt, entry) : {};
  const aborted = fact.kind === 'aborted' ? { aborts: (progress.aborts ?? 0) + 1 } : {};
  return {
    ...progress,
    ...restarted,
    ...fixed,
    ...aborted,
    phase: phaseAfter(from, fact, entry),
    attachedAt: entry.at,
  };
}

function recordFix(halt: Halt, { at }: Entry): Pick<Progress, 'curedAt' | 'fixedAt' | 'fixedGates'> {
  const fixedGates = halt.evidence.flatMap(({ kind, on }) => (kind === 'no' ? on : []));
  return { fixedAt: at, fixedGates, ...(isMemberFailure(halt) && { curedAt: at }) };
}

/** Resets the attempt limits, because an operator who resumes has fixed the cause. */
function forgiven(subjects: Progress['subjects']): Progress['subjects'] {
  return Object.fromEntries(
    Object.entries(subjects).map(([name, subject]) => [
      name,
      { ...subject, forgiven: subject.attempts, ...retryRoot(subject) },
    ]),
  );
}

/** After a resume, a node that was rolled back and is healthy gets the new root volume again. */
function retryRoot({ root, stage }: SubjectProgress): Pick<SubjectProgress, 'root'> {
  return root?.course === 'back' && stage === 'proven' ? { root: { ...root, course: 'anew' } } : {};
}

function phaseAfter(from: Phase, fact: PhaseFact, entry: Entry): Phase {
  switch (fact.kind) {
    case 'halted':
      return { kind: 'halted', halt: fact.halt };
    case 'paused':
      return fact;
    case 'resumed':
      return { kind: 'running' };
    case 'aborted':
      return { kind: 'aborting', because: fact.because, after: from.kind === 'halted' ? from.halt : null };
    case 'finished':
      if ((fact.outcome === 'aborted') !== (from.kind === 'aborting')) {
        throw new IllegalFact(
          entry,
          `a run that is ${from.kind} cannot finish with the outcome "${fact.outcome}"`,
        );
      }
      return { kind: 'finished', outcome: fact.outcome, left: fact.left };
  }
}
