import { type RunEvent, secondsText, type StepName } from '@moult/rolling-upgrade/internal';

/** The duration of a creation by phase, in milliseconds. The phases add up to `wholeMs`. */
export interface CreationTime {
  readonly wholeMs: number;
  readonly terraformMs: number;
  readonly terraformCalls: number;
  /** From an instance's launch until it is observed to have passed its image's test. */
  readonly bootMs: number;
  /** Time spent waiting for a volume, an address or the service after all instances were up. */
  readonly serviceMs: number;
  /** The bake time, spent checking that healthy nodes stay healthy. */
  readonly watchedMs: number;
  /** The remaining time, spent observing, planning and recording. */
  readonly restMs: number;
}

/** The phase of a creation that a step's time counts towards. `watched` is the bake time. */
type Share = 'boot' | 'service' | 'watched';

/** The steps in progress, by node and step. */
export type UnderWay = ReadonlyMap<string, Share>;

/** Steps that make no call and only wait for something that began earlier. */
const waitingSteps: ReadonlySet<StepName> = new Set<StepName>(['test-replacement', 'prove']);

/** The steps in progress after an event. A step lasts from its call or first observation until it is observed to be done. Pure. */
export function underWayAfter(before: UnderWay, event: RunEvent): UnderWay {
  const now = new Map(before);
  if (event.kind === 'recorded') {
    const { fact } = event.entry;
    if (fact.kind === 'step-passed') now.delete(`${fact.subject} ${fact.step}`);
    if (fact.kind === 'effect-intended' || (fact.kind === 'step-started' && waitingSteps.has(fact.step)))
      now.set(`${fact.subject} ${fact.step}`, shareOf(fact.step));
  }
  if (event.kind === 'waiting') {
    for (const { subject, step, for: open } of event.waits)
      now.set(`${subject} ${step}`, open.length > 0 ? shareOf(step) : 'watched');
  }
  return now;
}

function shareOf(step: StepName): Share {
  return step === 'launch' || step === 'test-replacement' ? 'boot' : 'service';
}

/** The phases by precedence, for time in which several overlap. Booting comes first, because the service also waits for instances. */
const inOrder: readonly Share[] = ['boot', 'service', 'watched'];

/** Accumulates a run's time by phase from its events. */
export class TimeSplit {
  readonly #ms: Record<Share, number> = { boot: 0, service: 0, watched: 0 };
  #underWay: UnderWay = new Map();
  #since: number | null = null;

  hear(event: RunEvent): void {
    const told = event.kind === 'recorded' ? event.entry.at : event.at;
    // Keeps time from going backwards, because an observation's timestamp may be older than journal entries that were already seen.
    const at = Math.max(told, this.#since ?? told);
    const shares = new Set(this.#underWay.values());
    const share = inOrder.find((one) => shares.has(one));
    if (share !== undefined) this.#ms[share] += at - (this.#since ?? at);
    this.#since = at;
    this.#underWay = underWayAfter(this.#underWay, event);
  }

  /** The totals, combined with the durations measured elsewhere. */
  took(known: Pick<CreationTime, 'wholeMs' | 'terraformMs' | 'terraformCalls'>): CreationTime {
    const { boot: bootMs, service: serviceMs, watched: watchedMs } = this.#ms;
    const [wholeMs, terraformMs] = [Math.round(known.wholeMs), Math.round(known.terraformMs)];
    const restMs = Math.max(0, wholeMs - terraformMs - bootMs - serviceMs - watchedMs);
    return { ...known, wholeMs, terraformMs, bootMs, serviceMs, watchedMs, restMs };
  }
}

/** Formats the durations as one line. Pure. */
export function creationTimeLine(took: CreationTime): string {
  const { wholeMs, terraformMs, terraformCalls, bootMs, serviceMs, watchedMs, restMs } = took;
  const ours = watchedMs + restMs;
  const share = Math.round((100 * ours) / Math.max(1, wholeMs));
  return [
    `took ${secondsText(wholeMs)}: terraform ${secondsText(terraformMs)} (${String(terraformCalls)} calls)`,
    `machines ${secondsText(bootMs)}`,
    `service ${secondsText(serviceMs)}`,
    `Moult ${secondsText(ours)} (${String(share)} %), ${secondsText(watchedMs)} of it bake time`,
  ].join(', ');
}
