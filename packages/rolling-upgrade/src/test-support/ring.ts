import type { Entry } from '../journal/fact.js';
import { ringRules, type Setup } from '../simulator/index.js';

/** A leaderless cluster in which a whole zone may be replaced at once. */
export function ringOf(nodes: number, maxUnavailable = nodes): Setup {
  return { seed: 5, nodes, rules: ringRules(), settings: { maxUnavailable } };
}

/** The nodes that the run has begun to stop, in order. */
export function takenDown(entries: readonly Entry[]): readonly string[] {
  const nodes = entries.flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.step === 'take-down' ? [fact.subject] : [],
  );
  return [...new Set(nodes)];
}
