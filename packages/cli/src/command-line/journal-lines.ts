import { describeDeadlines, type LaterEvent } from '@moult/operator/internal';
import { type Entry, nodeOfSubject, spanText } from '@moult/rolling-upgrade/internal';

/** An event that followed the run, in the columns of {@link entryLine}. Pure. */
export function laterEventLine({ at, kind, subject, says, by }: LaterEvent): string {
  return `   -  ${at.slice(0, 19)}  ${kind.padEnd(16)}  ${subject.padEnd(30)}  ${says}${says === '' ? '' : '  '}(${by})`;
}

/** One line of a journal. Pure. */
export function entryLine({ seq, at, by, fact }: Entry): string {
  const { kind, ...rest } = fact;
  const where = fact.kind === 'checked' ? `${fact.check.node ?? 'cluster'} ${fact.check.at}` : '';
  const who = 'subject' in rest ? `${nodeOfSubject(rest.subject) ?? 'cluster'} ${rest.step}` : where;
  const what = detailOf(fact);
  const stamp = new Date(at).toISOString().slice(0, 19);
  return `${String(seq).padStart(4)}  ${stamp}  ${kind.padEnd(16)}  ${who.padEnd(30)}  ${what}${what === '' ? '' : '  '}(${by})`;
}

function detailOf(fact: Entry['fact']): string {
  if (fact.kind === 'plan-accepted') return fact.plan.cautions.join(' ');
  if (fact.kind === 'checked') return `${fact.check.name}: ${fact.result}: ${fact.says}`;
  if (fact.kind === 'deadlines-raised' && fact.memberMs !== undefined)
    return `memberMs ${spanText(fact.memberMs)}: ${fact.because}`;
  if (fact.kind === 'deadlines-raised' && Object.keys(fact.deadlinesMs).length > 0)
    return `${describeDeadlines(fact.deadlinesMs)}: ${fact.because}`;
  if ('effect' in fact) return fact.effect.kind;
  if ('because' in fact) return fact.because;
  return 'says' in fact ? fact.says : '';
}
