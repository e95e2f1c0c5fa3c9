import { terminalLine, type Wait, Waits } from '@moult/image-builder/internal';
import type { Now, PhasePart, PhaseTime, Show } from './show.js';

/** The part of an output stream that a screen uses. */
export interface Terminal {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Redraw interval of the status on a terminal (ms), short enough to watch a write pause grow. */
const drawMs = 250;

/** Interval between status lines in logs and without a terminal (ms). Six lines a minute keep a log readable. */
const tellMs = 10_000;

/** Interval between checks for long waits that need a progress line (ms). */
const dueMs = 1_000;

/** Longest silence of the short output without a terminal (ms). CI systems stop jobs that print nothing. */
const heartbeatMs = 30_000;

/** The options of a screen, including its clock. */
export interface ScreenOptions {
  readonly quiet: boolean;
  /** Print details instead of their summaries. */
  readonly verbose?: boolean;
  /** Receives the verbose lines, whatever is printed. */
  readonly log?: (line: string) => void;
  readonly now: () => number;
  /** Runs a function periodically, and returns a function that cancels it. */
  readonly every?: (ms: number, run: () => void) => () => void;
}

function startInterval(ms: number, run: () => void): () => void {
  const timer = setInterval(run, ms).unref();
  return () => clearInterval(timer);
}

/**
 * Prints a rehearsal's phases and messages. On a terminal, the status and current waits are redrawn below them; otherwise they are printed
 * periodically.
 */
export class Screen implements Show {
  readonly #out: Terminal;
  readonly #quiet: boolean;
  readonly #verbose: boolean;
  readonly #log: (line: string) => void;
  readonly #now: () => number;
  readonly #began: number;
  readonly #phases: { name: string; part: PhasePart | undefined; from: number; to: number | null }[] = [];
  readonly waits: Waits;
  /** Tracks phases that have printed nothing for a while, so that they get a progress line like any other long wait. */
  readonly #silences: Waits;
  #silence: Wait | null = null;
  #watched: Now | null = null;
  #lastDetail = '';
  #printedAt: number;
  #drawn = 0;
  #isOver = false;
  readonly #stops: readonly (() => void)[];

  constructor(out: Terminal, options: ScreenOptions) {
    this.#out = out;
    this.#quiet = options.quiet;
    this.#verbose = options.verbose ?? false;
    this.#log = options.log ?? (() => undefined);
    this.#now = options.now;
    this.#began = options.now();
    this.#printedAt = this.#began;
    this.waits = new Waits(options.now);
    this.#silences = new Waits(options.now);
    const { every = startInterval } = options;
    this.#stops = [
      every(tellMs, () => this.#reportStatus()),
      every(dueMs, () => this.#reportWaits()),
      this.#live ? every(drawMs, () => this.#draw()) : every(dueMs, () => this.#printHeartbeat()),
    ];
  }

  phase(name: string, part?: PhasePart): void {
    this.#endPhase();
    this.#phases.push({ name, part, from: this.#now(), to: null });
    this.#silence = this.#silences.begin(name);
    this.#lastDetail = '';
    const line = `${this.#stamp()} ── ${name}`;
    this.#log(line);
    if (!this.#quiet) this.#print(line);
  }

  say(line: string): void {
    this.#note(line);
    this.#record(line, true);
  }

  detail(line: string): void {
    this.#note(line);
    this.#lastDetail = line.trim();
    this.#record(line, this.#verbose);
  }

  summarize(line: string): void {
    if (!this.#verbose && !this.#quiet) this.#print(this.#stamped(line));
  }

  announce(line: string): void {
    this.#log(line);
    this.#print(line);
  }

  watch(now: Now | null): void {
    this.#watched = now;
    this.#silence?.mentioned();
    this.#draw();
  }

  phases(): readonly PhaseTime[] {
    return this.#phases.map(({ name, part, from, to }) => ({ name, ms: (to ?? this.#now()) - from, part }));
  }

  [Symbol.dispose](): void {
    for (const stop of this.#stops) stop();
    this.#endPhase();
    this.#erase();
    // Stop drawing the live status, because after disposal nothing would erase it from the terminal.
    this.#isOver = true;
  }

  get #live(): boolean {
    // A pseudo-terminal without a size has zero columns, so nothing can be redrawn in place.
    return this.#out.isTTY === true && (this.#out.columns ?? 80) > 0 && !this.#quiet && !this.#isOver;
  }

  #note(line: string): void {
    this.#silence?.know(line.trim());
    this.#silence?.mentioned();
  }

  #record(line: string, isShown: boolean): void {
    const stamped = this.#stamped(line);
    this.#log(stamped);
    if (isShown && !this.#quiet) this.#print(stamped);
  }

  #stamped(line: string): string {
    return `${this.#stamp()}    ${terminalLine(line)}`;
  }

  #endPhase(): void {
    const last = this.#phases.at(-1);
    if (last !== undefined) last.to ??= this.#now();
    this.#silence?.[Symbol.dispose]();
  }

  #stamp(): string {
    return `${((this.#now() - this.#began) / 1000).toFixed(1).padStart(6)} s`;
  }

  #print(line: string): void {
    this.#erase();
    this.#out.write(`${line}\n`);
    this.#printedAt = this.#now();
    this.#draw();
  }

  #draw(): void {
    this.#erase();
    if (!this.#live) return;
    const phase = this.#phases.at(-1);
    const under =
      phase === undefined ? [] : [`${this.#stamp()} ▶ ${phase.name} (${seconds(this.#now() - phase.from)})`];
    const width = Math.max(20, this.#out.columns ?? 80) - 1;
    const lines = [...under, ...this.#activity().map(indented), ...(this.#watched?.lines() ?? [])].map(
      (line) =>
        // Force each entry onto one line. A line break in an instance's output would make the next redraw erase too few lines.
        terminalLine(line).slice(0, width),
    );
    for (const line of lines) this.#out.write(`${line}\n`);
    this.#drawn = lines.length;
  }

  #reportStatus(): void {
    for (const line of this.#watched?.lines() ?? []) {
      this.#note(line);
      this.#record(line.trim(), this.#verbose && !this.#live);
    }
  }

  #reportWaits(): void {
    // Suppresses the phase's own progress line while a wait or the cluster status is being reported, because it would only repeat a
    // finished step.
    const isCovered = this.#watched !== null || this.waits.lines().length > 0;
    if (isCovered) this.#silence?.mentioned();
    for (const line of [...this.waits.due(), ...this.#silences.due()])
      this.#record(`... ${line}`, this.#verbose && !this.#live);
  }

  #printHeartbeat(): void {
    if (this.#now() - this.#printedAt < heartbeatMs) return;
    const phase = this.#phases.at(-1);
    if (phase === undefined) return;
    const [activity = `${phase.name} (${seconds(this.#now() - phase.from)})`] = this.waits.lines();
    this.summarize(`... ${activity}`);
  }

  /**
   * Returns the lines that describe the current activity: the active waits or, if there are none, the latest verbose message that was not
   * printed.
   */
  #activity(): readonly string[] {
    const waits = this.waits.lines();
    return waits.length > 0 || this.#verbose || this.#lastDetail === '' ? waits : [this.#lastDetail];
  }

  #erase(): void {
    // Move the cursor up over the status, and clear to the end of the screen (ECMA-48: CUU, ED).
    if (this.#drawn > 0) this.#out.write(`\u001B[${this.#drawn}A\u001B[0J`);
    this.#drawn = 0;
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(0)} s`;
}

function indented(line: string): string {
  return `${' '.repeat(11)}${line}`;
}
