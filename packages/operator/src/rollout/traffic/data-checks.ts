import { judge } from '@moult/history-checker';
import {
  findingSentence,
  isAcknowledgedWrite,
  type Operation,
  violationSentence,
} from '@moult/history-checker/internal';
import { defaultLimits, type Limits } from '@moult/history-checker/internal';
import type { Check } from '@moult/report/internal';
import type { ReadBack } from './read-back.js';

// The names of the two data checks. The report's headline looks the checks up by these names.
const lost = 'no acknowledged write was lost';
const order = 'the history is linearizable';

/** The most findings that a check lists. The rest are in the history file beside the report. */
const mostNamed = 3;

/** Checks the clients' history against the members' final values, and for linearizability with one register per key. Pure. */
export function dataChecks(
  operations: readonly Operation[],
  held: ReadBack,
  limits: Limits = defaultLimits,
): readonly Check[] {
  const members = held.kind === 'read' ? held.members : undefined;
  const verdict = judge({ initial: new Map(), operations }, members, limits);
  return [lostCheck(verdict.findings.map(findingSentence), held, operations), orderCheck(verdict)];
}

function lostCheck(findings: readonly string[], held: ReadBack, operations: readonly Operation[]): Check {
  if (held.kind === 'unreadable') {
    const { member, key, because } = held;
    return { name: lost, held: 'undecided', evidence: `${key} could not be read on ${member}: ${because}` };
  }
  if (findings.length > 0) return { name: lost, held: 'no', evidence: joinFirstSentences(findings) };
  const writes = operations.filter(isAcknowledgedWrite).length;
  const members = held.members.size;
  return {
    name: lost,
    held: 'yes',
    evidence: `${writes} acknowledged writes; the final values were read back from each of ${members} members`,
  };
}

function orderCheck({ linearizability: found, operations, keys }: ReturnType<typeof judge>): Check {
  switch (found.kind) {
    case 'linearizable':
      return { name: order, held: 'yes', evidence: `${operations} operations on ${keys} keys` };
    case 'violation':
      return {
        name: order,
        held: 'no',
        evidence: joinFirstSentences(found.violations.map(violationSentence)),
      };
    case 'undecided':
      return {
        name: order,
        held: 'undecided',
        evidence: `the linearizability search reached its limit without a result`,
      };
  }
}

function joinFirstSentences(sentences: readonly string[]): string {
  const more = sentences.length - mostNamed;
  return `${sentences.slice(0, mostNamed).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}
