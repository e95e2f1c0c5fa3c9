import { PassThrough } from 'node:stream';
import { sleepOn, type TrafficClock } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { describeExit, type ScriptRunner } from './scripts.js';

/** The delay (ms) before a script that has exited starts again. */
const restartMs = 500;

/** The time (ms) in which a script can report its last acknowledgements after its input has ended. */
const drainMs = 10_000;

/** The dependencies of a {@link RunningScript}. */
export interface ScriptParts {
  readonly runner: Pick<ScriptRunner, 'describeOutput' | 'run'>;
  readonly clock: TrafficClock;
  /** Gets the key of each line `ok KEY`, and returns whether that key was sent. */
  readonly onAcknowledged: (key: string) => boolean;
  /** Gets the number of times that the script has exited so far. */
  readonly onExit?: (exits: number) => void;
}

/** Feeds keys to a script of a workload, and restarts it if it exits. */
export class RunningScript {
  readonly #name: 'delete' | 'write';
  readonly #parts: ScriptParts;
  readonly #abandon = new AbortController();
  readonly #running: Promise<void>;
  #input = new PassThrough();
  #hasEnded = false;
  #exits = 0;
  #lastExit = '';

  constructor(name: 'delete' | 'write', parts: ScriptParts) {
    this.#name = name;
    this.#parts = parts;
    this.#running = this.#keepRunning();
  }

  send(key: string): void {
    this.#input.write(`${key}\n`);
  }

  /** Ends the script's input. It is not restarted afterwards. */
  endInput(): void {
    this.#hasEnded = true;
    this.#input.end();
  }

  /** Ends the script's input, and waits for its last acknowledgements. */
  async stop(): Promise<void> {
    this.endInput();
    const cancel = this.#parts.clock.after(drainMs, () => this.#abandon.abort());
    await this.#running.finally(cancel);
  }

  /** Says whether the script has exited, and quotes its last output. */
  describe(): string {
    const times = this.#exits === 1 ? 'once' : `${String(this.#exits)} times`;
    const exits = this.#exits === 0 ? 'kept running' : `ended ${times}, and last ${this.#lastExit}`;
    return `workload.${this.#name} ${exits}; ${this.#parts.runner.describeOutput(this.#name)}`;
  }

  async #keepRunning(): Promise<void> {
    const { runner, clock, onAcknowledged, onExit } = this.#parts;
    const { signal } = this.#abandon;
    const onLine = (line: string): boolean =>
      line.startsWith('ok ') && onAcknowledged(line.slice('ok '.length));
    const isWanted = (): boolean => !this.#hasEnded;
    while (isWanted()) {
      const ended = await runner
        .run(this.#name, { input: this.#input, onLine, signal })
        .then(describeExit, (error: unknown) => `could not run (${errorMessage(error)})`);
      if (!isWanted()) return;
      this.#input = new PassThrough();
      this.#exits += 1;
      this.#lastExit = ended;
      onExit?.(this.#exits);
      await sleepOn(clock, restartMs);
    }
  }
}
