import { type RunEvent, secondsText, type StepName } from '@moult/rolling-upgrade';

/** Where the time of a creation went, in milliseconds. Together they are `wholeMs`. */
export interface CreationTime {
  readonly wholeMs: number;
  readonly terraformMs: number;
  readonly terraformCalls: number;
  /** A machine was on its way: from its launch to the look that sees that it passed its image's test. */
  readonly bootMs: number;
  /** All machines were up, and a volume, an address or a service was on its way. */
  readonly serviceMs: number;
  /** All was well, and watched for a while to see whether it stays so. */
  readonly watchedMs: number;
  /** Nothing was on its way: looking around, planning, writing down. */
  readonly restMs: number;
}

/** What the time goes to while something is on its way; `watched`: a service that was seen well. */
type Share = 'boot' | 'service' | 'watched';

/** What is on its way, by node and step. */
export type UnderWay = ReadonlyMap<string, Share>;

/** Steps in which nothing is called: what they wait for began before them. */
const waitingSteps: ReadonlySet<StepName> = new Set<StepName>(['test-replacement', 'prove']);

/** What is on its way after an event of a run: a step from its call, or its first look, to the look that sees it done. Pure. */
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

/** A machine counts before a service, because that waits for machines too. */
const inOrder: readonly Share[] = ['boot', 'service', 'watched'];

/** Adds up where the time of a run goes, event by event. */
export class TimeSplit {
  readonly #ms: Record<Share, number> = { boot: 0, service: 0, watched: 0 };
  #underWay: UnderWay = new Map();
  #since: number | null = null;

  hear(event: RunEvent): void {
    const told = event.kind === 'recorded' ? event.entry.at : event.at;
    // A look is older than the facts that were recorded after it.
    const at = Math.max(told, this.#since ?? told);
    const shares = new Set(this.#underWay.values());
    const share = inOrder.find((one) => shares.has(one));
    if (share !== undefined) this.#ms[share] += at - (this.#since ?? at);
    this.#since = at;
    this.#underWay = underWayAfter(this.#underWay, event);
  }

  /** What it comes to, with what is known from elsewhere. */
  took(known: Pick<CreationTime, 'wholeMs' | 'terraformMs' | 'terraformCalls'>): CreationTime {
    const { boot: bootMs, service: serviceMs, watched: watchedMs } = this.#ms;
    const [wholeMs, terraformMs] = [Math.round(known.wholeMs), Math.round(known.terraformMs)];
    const restMs = Math.max(0, wholeMs - terraformMs - bootMs - serviceMs - watchedMs);
    return { ...known, wholeMs, terraformMs, bootMs, serviceMs, watchedMs, restMs };
  }
}

/** The same as a line for an operator. Pure. */
export function creationTimeLine(took: CreationTime): string {
  const { wholeMs, terraformMs, terraformCalls, bootMs, serviceMs, watchedMs, restMs } = took;
  const ours = watchedMs + restMs;
  const share = Math.round((100 * ours) / Math.max(1, wholeMs));
  return [
    `took ${secondsText(wholeMs)}: terraform ${secondsText(terraformMs)} (${String(terraformCalls)} calls)`,
    `machines ${secondsText(bootMs)}`,
    `service ${secondsText(serviceMs)}`,
    `our own ${secondsText(ours)} (${String(share)} %), ${secondsText(watchedMs)} of it to watch whether the nodes stay healthy`,
  ].join(', ');
}
