import type { Entry, StepName } from '@moult/rolling-upgrade/internal';

/** The duration of an upgrade by category of work (ms), measured on the node that finished last. */
export interface Split {
  readonly node: string;
  /** Time spent booting and testing the instance. */
  readonly bootMs: number;
  /** Time spent moving the data volume and the address. */
  readonly stateMs: number;
  /** Time spent starting and verifying the service. */
  readonly serviceMs: number;
  /** Moult's own overhead between steps. */
  readonly ownMs: number;
}

const kinds: Readonly<Record<StepName, 'bootMs' | 'stateMs' | 'serviceMs' | null>> = {
  launch: 'bootMs',
  'test-replacement': 'bootMs',
  'save-snapshot': 'stateMs',
  'take-down': 'stateMs',
  'detach-volume': 'stateMs',
  'move-address': 'stateMs',
  'snapshot-volume': 'stateMs',
  'attach-volume': 'stateMs',
  'mount-volume': 'stateMs',
  'hand-over': 'serviceMs',
  'start-service': 'serviceMs',
  prove: 'serviceMs',
  'retire-old': 'bootMs',
  'snapshot-root': 'stateMs',
  'replace-root': 'bootMs',
  'complete-snapshot': 'stateMs',
  'check-data': null,
  'convert-data': null,
  'copy-data': null,
  'restore-data': null,
  'rebuild-member': null,
  'add-member': null,
  'promote-member': null,
  'remove-member': null,
  'finish-resize': null,
  'run-script': null,
  reboot: 'bootMs',
  'finish-restart': null,
  'enter-standby': null,
  'identify-successor': null,
  'withdraw-member': null,
  'terminate-successor': null,
  'remove-peer': null,
  'exit-standby': null,
  'before-run': null,
  'before-stop': null,
  'after-start': null,
  'after-catch-up': null,
  'after-run': null,
  'undo-calls': null,
  'set-guard': null,
  'remove-unused': null,
  'restore-guard': null,
};

/** Sums the step durations of the node that finished last; null if no node finished. Pure. */
export function splitOf(entries: readonly Entry[]): Split | null {
  const steps = stepsOf(entries);
  const last = steps.reduce<Step | null>((a, b) => (a === null || b.to > a.to ? b : a), null);
  if (last === null) return null;
  const own = steps.filter(({ subject }) => subject === last.subject);
  const during = (kind: 'bootMs' | 'stateMs' | 'serviceMs'): number =>
    covered(own.filter(({ step }) => kinds[step] === kind));
  const [bootMs, stateMs, serviceMs] = [during('bootMs'), during('stateMs'), during('serviceMs')];
  const whole = last.to - Math.min(...own.map(({ from }) => from));
  return { node: last.subject, bootMs, stateMs, serviceMs, ownMs: whole - covered(own) };
}

/** The total time during which at least one of the steps ran. It is not their sum, because the address and the volume move concurrently. */
function covered(steps: readonly Step[]): number {
  let [ms, end] = [0, -Infinity];
  for (const { from, to } of [...steps].sort((one, other) => one.from - other.from)) {
    ms += Math.max(0, to - Math.max(from, end));
    end = Math.max(end, to);
  }
  return ms;
}

interface Step {
  readonly subject: string;
  readonly step: StepName;
  readonly from: number;
  readonly to: number;
}

function stepsOf(entries: readonly Entry[]): readonly Step[] {
  const started = new Map<string, number>();
  return entries.flatMap(({ at, fact }) => {
    if (fact.kind === 'step-started') started.set(`${fact.subject} ${fact.step}`, at);
    if (fact.kind !== 'step-passed' || kinds[fact.step] === null) return [];
    const { subject, step } = fact;
    return [{ subject, step, from: started.get(`${subject} ${step}`) ?? at, to: at }];
  });
}
