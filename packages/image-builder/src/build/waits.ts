import { terminalLine } from '../machine/terminal-line.js';
import type { Watch } from './events.js';

/** The delay before a wait is first reported (ms). */
const firstMs = 5_000;

/** The interval (ms) between progress lines about a long wait: `news` if its status has changed, `same` if not. It keeps logs readable. */
const againMs = { news: 10_000, same: 30_000 } as const;

/** A long-running operation that is reported in the progress output. Dispose of it when the operation is over. */
export interface Wait extends Disposable {
  /** Records the latest status of the wait. */
  know(news: string): void;
  /** Postpones the next progress line about this operation, because the caller has just printed one itself. */
  mentioned(): void;
}

interface Waiting {
  readonly what: string;
  readonly since: number;
  news: string;
  mentioned: { readonly at: number; readonly news: string | null };
}

/**
 * Tracks pending waits for progress output. A terminal redraws `lines` in place, and a log file gets the lines from `due`. Callers describe
 * what they wait for; this class decides how often it is reported.
 */
export class Waits {
  readonly #now: () => number;
  readonly #all = new Set<Waiting>();

  /** `now` returns milliseconds from any origin. */
  constructor(now: () => number) {
    this.#now = now;
  }

  begin(what: string): Wait {
    const since = this.#now();
    const waiting: Waiting = { what, since, news: '', mentioned: { at: since, news: null } };
    this.#all.add(waiting);
    return {
      know: (news) => void (waiting.news = news),
      mentioned: () => void (waiting.mentioned = { at: this.#now(), news: null }),
      [Symbol.dispose]: () => void this.#all.delete(waiting),
    };
  }

  /** Returns one line per wait with its elapsed time, for a terminal that is redrawn. */
  lines(): readonly string[] {
    return [...this.#all].map((waiting) => this.#line(waiting));
  }

  /** Returns the lines to print now on output that cannot be redrawn. Call it about once per second. */
  due(): readonly string[] {
    const now = this.#now();
    const due = [...this.#all].filter(
      ({ mentioned, news }) => now - mentioned.at >= pauseMs(mentioned, news),
    );
    for (const waiting of due) waiting.mentioned = { at: now, news: waiting.news };
    return due.map((waiting) => this.#line(waiting));
  }

  #line({ what, since, news }: Waiting): string {
    const seconds = Math.floor((this.#now() - since) / 1000);
    return `${what} (${String(seconds)} s)${news === '' ? '' : `: ${news}`}`;
  }
}

function pauseMs(mentioned: Waiting['mentioned'], news: string): number {
  if (mentioned.news === null) return firstMs;
  return mentioned.news === news ? againMs.same : againMs.news;
}

/** Tracks each build step as a wait whose status is its last output line. `build` is a prefix that distinguishes concurrent builds. */
export function stepsAsWaits(waits: Pick<Waits, 'begin'>, build = ''): Watch {
  let wait: Wait | undefined;
  return (event) => {
    if (event.kind === 'step-started') wait = waits.begin(`${build}${event.step}`);
    if (event.kind === 'step-done' || event.kind === 'step-failed') wait?.[Symbol.dispose]();
    if (event.kind !== 'output') return;
    const news = lastOutputLine(event.text);
    if (news !== undefined) wait?.know(news);
  };
}

/** Returns the last non-blank line of the output, sanitized and truncated. */
export function lastOutputLine(output: string): string | undefined {
  return output
    .split(/[\r\n]/)
    .map((line) => terminalLine(line).trim())
    .findLast((line) => line !== '')
    ?.slice(0, 200);
}
