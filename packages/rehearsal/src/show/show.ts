import type { Waits } from '@moult/image-builder/internal';

/** The live status of a rehearsal. */
export interface Now {
  /** Lines of the current state, redrawn in place on a terminal. */
  lines(): readonly string[];
}

/** The progress output of a rehearsal: timed phases, with messages in between. */
export interface Show extends Disposable {
  /** Ends the current phase and starts a new one. `part` identifies the phase in measurements. */
  phase(name: string, part?: PhasePart): void;
  /** A line that is always shown, and logged. */
  say(line: string): void;
  /** A line for `--verbose` and the log file. */
  detail(line: string): void;
  /** Prints a summary line for the short output. It is omitted with `--verbose`, which prints the details instead. */
  summarize(line: string): void;
  /** A line that is printed even with `--quiet`, and without a prefix, so that it can be copied. */
  announce(line: string): void;
  /** Registers waits, so that the user always sees what the rehearsal is waiting for. */
  readonly waits: Pick<Waits, 'begin'>;
  /** Sets the status that is shown at the bottom of a terminal; null removes it. */
  watch(now: Now | null): void;
  /** Returns the duration of each phase. The current phase is measured up to this moment. */
  phases(): readonly PhaseTime[];
}

/** A stable identifier of a phase, independent of its display name. */
export type PhasePart = 'upgrade';

/** A phase and how long it took (ms). */
export interface PhaseTime {
  readonly name: string;
  readonly ms: number;
  readonly part?: PhasePart | undefined;
}
