import type { Phase, Span } from '../model/timeline.js';

/** The name of a phase on a lane and in tables. */
export function phaseWord(phase: Phase): string {
  return phase.replace('-', ' ');
}

/** Moving is the longest part of an absence, so its steps are told apart where there is room. */
const moves: Readonly<Record<string, string>> = {
  'detach-volume': 'detach',
  'move-address': 'address',
  'snapshot-volume': 'snapshot',
  'attach-volume': 'attach',
  'mount-volume': 'mount',
};

/** What is written on a segment. */
export function segmentWord({ phase, step }: Pick<Span, 'phase' | 'step'>): string {
  return (phase === 'move' ? moves[step] : undefined) ?? phaseWord(phase);
}
