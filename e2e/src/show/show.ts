import type { Waits } from '@moult/image-builder';

/** What is going on now, for whoever watches. */
export interface Now {
  /** Lines of the current state, redrawn in place on a terminal. */
  lines(): readonly string[];
}

/** Where a rehearsal tells how it goes: phases with their times, lines in between. */
export interface Show extends Disposable {
  /** A new phase begins; the one before has ended. `part`: what figures are told of. */
  phase(name: string, part?: PhasePart): void;
  /** A line that is always shown, and logged. */
  say(line: string): void;
  /** A line for `--verbose` and the log file. */
  detail(line: string): void;
  /** A line that stands in for details, so it is omitted where the details are shown. */
  summarize(line: string): void;
  /** A line that whoever waits must read, also of a quiet one; it comes as it is, to be copied. */
  announce(line: string): void;
  /** What is waited for meanwhile: nobody is to wait without knowing for what. */
  readonly waits: Pick<Waits, 'begin'>;
  /** What is shown below everything on a terminal; null: nothing any more. */
  watch(now: Now | null): void;
  /** Every phase so far, the last one up to now. */
  phases(): readonly PhaseTime[];
}

/** A phase by what it is, whatever it is called. */
export type PhasePart = 'upgrade';

/** A phase and how long it took (ms). */
export interface PhaseTime {
  readonly name: string;
  readonly ms: number;
  readonly part?: PhasePart | undefined;
}
