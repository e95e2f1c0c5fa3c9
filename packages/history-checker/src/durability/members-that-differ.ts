import type { KeyHistory } from '../linearizability/by-key.js';
import type { FinalReads, Held } from './final-reads.js';
import type { Finding } from './finding.js';
import { originOf } from './origin.js';

interface Answer extends Held {
  readonly member: string;
}

/**
 * Reports members that hold different values for a key after the workload. A write that timed out may still be applied while the members
 * are being read, so its value counts as a difference only if two members disagree at the same log index.
 */
export function findDivergentMembers(history: KeyHistory, members: FinalReads): Finding[] {
  const { key } = history;
  const answers = [...members].map(([member, keys]): Answer => ({
    member,
    ...(keys.get(key) ?? { value: null }),
  }));
  const certain = answers.filter(({ value }) => !hasUnknownWriter(history, value));
  const split =
    new Set(certain.map(({ value }) => value)).size > 1 || answers.some((one) => contradicted(one, answers));
  if (!split) return [];
  return [{ kind: 'members-differ', key, values: answers.map(({ member, value }) => ({ member, value })) }];
}

function hasUnknownWriter(history: KeyHistory, value: Answer['value']): boolean {
  const origin = originOf(history, value);
  return origin.kind === 'writers' && origin.writers.some(({ outcome }) => outcome === 'unknown');
}

function contradicted(one: Answer, answers: readonly Answer[]): boolean {
  return (
    one.index !== undefined && answers.some(({ index, value }) => index === one.index && value !== one.value)
  );
}
