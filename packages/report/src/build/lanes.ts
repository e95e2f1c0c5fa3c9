import type { Plan, StepName } from '@moult/rolling-upgrade/internal';
import type { Lane, Phase, Span } from '../model/timeline.js';
import type { StepTaken } from './steps-taken.js';

const phaseOf: Readonly<Record<StepName, Phase>> = {
  launch: 'boot',
  'test-replacement': 'test',
  'save-snapshot': 'prepare',
  'hand-over': 'prepare',
  'take-down': 'fence',
  'detach-volume': 'move',
  'move-address': 'move',
  'snapshot-volume': 'move',
  'attach-volume': 'move',
  'mount-volume': 'move',
  'rebuild-member': 'move',
  'add-member': 'move',
  'promote-member': 'catch-up',
  'remove-member': 'fence',
  'finish-resize': 'cluster',
  'start-service': 'start',
  prove: 'catch-up',
  'retire-old': 'retire',
  'snapshot-root': 'move',
  'replace-root': 'boot',
  'complete-snapshot': 'retire',
  'run-script': 'move',
  reboot: 'boot',
  'finish-restart': 'retire',
  'enter-standby': 'prepare',
  'identify-successor': 'start',
  'withdraw-member': 'fence',
  'terminate-successor': 'retire',
  'remove-peer': 'fence',
  'exit-standby': 'start',
  'check-data': 'cluster',
  'convert-data': 'cluster',
  'copy-data': 'cluster',
  'restore-data': 'cluster',
  'before-run': 'cluster',
  'before-stop': 'prepare',
  'after-start': 'start',
  'after-catch-up': 'retire',
  'after-run': 'cluster',
  'undo-calls': 'cluster',
  'set-guard': 'cluster',
  'remove-unused': 'cluster',
  'restore-guard': 'cluster',
};

/** The rows of the timeline chart: one for the cluster, then one per node in the plan's order. A skipped node's row is empty. */
export function lanesOf(plan: Plan, steps: readonly StepTaken[]): readonly Lane[] {
  const moved = plan.moves.map(({ node }) => node);
  const others = plan.nodes.map(({ name }) => name).filter((name) => !moved.includes(name));
  return [null, ...moved, ...others].map((node) => ({
    node,
    spans: steps
      .filter((step) => step.node === node)
      .flatMap((step) => spansOf(plan, step))
      .sort((a, b) => a.from - b.from || a.to - b.to),
  }));
}

function spansOf(plan: Plan, { node, ...step }: StepTaken): readonly Span[] {
  const phase = step.step in phaseOf ? phaseOf[step.step as StepName] : 'cluster';
  if (step.step !== 'prove' || step.state !== 'passed') return [{ ...step, phase }];
  // The journal does not record when a member caught up. It then stayed healthy for the bake time, so it had caught up that long before the
  // step ended, at the latest.
  const caughtUp = Math.max(step.from, step.to - bakeMs(plan, node));
  return [
    { ...step, phase: 'catch-up', to: caughtUp },
    { ...step, phase: 'bake', from: caughtUp },
  ];
}

function bakeMs({ settings, forms, moves }: Plan, node: string | null): number {
  const canary = forms === 'no' && moves.some((move) => move.node === node && move.canary);
  return canary ? settings.canaryBakeMs : settings.bakeMs;
}
