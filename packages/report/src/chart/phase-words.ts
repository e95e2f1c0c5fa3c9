import type { Phase, Span } from '../model/timeline.js';

/** The label of a phase of a node's replacement, in the timeline chart and in tables. */
export function phaseWord(phase: Phase): string {
  return phase.replace('-', ' ');
}

/** Labels for the steps that move a node's volume and address. They make up most of its downtime, so the chart labels each one. */
const moves: Readonly<Record<string, string>> = {
  'detach-volume': 'detach',
  'move-address': 'address',
  'snapshot-volume': 'snapshot',
  'attach-volume': 'attach',
  'mount-volume': 'mount',
  'run-script': 'script',
};

/** The label of a lane segment. */
export function segmentWord({ phase, step }: Pick<Span, 'phase' | 'step'>): string {
  if (step.startsWith('terraform ')) return 'Terraform';
  if (step === 'finalize') return step;
  return (phase === 'move' ? moves[step] : undefined) ?? phaseWord(phase);
}
