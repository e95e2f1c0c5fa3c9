import type { Phase, Span } from '../model/timeline.js';

/** The name of a phase on a lane and in tables. */
export function phaseWord(phase: Phase): string {
  return phase.replace('-', ' ');
}

/** The move phase is the longest part of a node's downtime, so its steps are labelled separately. */
const moves: Readonly<Record<string, string>> = {
  'detach-volume': 'detach',
  'move-address': 'address',
  'snapshot-volume': 'snapshot',
  'attach-volume': 'attach',
  'mount-volume': 'mount',
};

/** The label of a lane segment. */
export function segmentWord({ phase, step }: Pick<Span, 'phase' | 'step'>): string {
  return (phase === 'move' ? moves[step] : undefined) ?? phaseWord(phase);
}
