import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { Watch } from './events.js';
import type { BuildLog } from './log.js';
import { runStep } from './step.js';

/** A resource created by a build, and the name of the step that removes it. */
interface Undoable {
  /** The resource's description, for example `instance i-0123`. */
  readonly what: string;
  /** The cleanup step's name, for example `terminate build instance`. */
  readonly step: string;
}

/** The cleanup actions of a build. They run in reverse order, because later resources depend on earlier ones. */
export class UndoStack implements AsyncDisposable {
  readonly #entries: { readonly made: Undoable; readonly undo: () => Promise<void> }[] = [];
  readonly #watch: Watch;
  readonly #log: BuildLog | undefined;
  #kept = false;

  constructor(watch: Watch, log?: BuildLog) {
    this.#watch = watch;
    this.#log = log;
  }

  /** Registers a cleanup. Call it immediately before or after creating the resource, with nothing in between that can throw. */
  add(made: Undoable, undo: () => Promise<void>): void {
    this.#entries.push({ made, undo });
  }

  /** Removes an entry without running its cleanup, so that the resource is kept. */
  release(what: string): void {
    const index = this.#entries.map(({ made }) => made.what).lastIndexOf(what);
    if (index >= 0) this.#entries.splice(index, 1);
  }

  /** Disables all cleanup, so that the resources can be inspected. */
  keep(): void {
    this.#kept = true;
  }

  /**
   * Runs every cleanup as a timed step, even if some fail. Failures are reported, and the next build finds those resources by their tags.
   * It ignores the abort signal, because an interrupted build must still clean up.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#kept) return;
    const context = { watch: this.#watch, ...(this.#log === undefined ? {} : { log: this.#log }) };
    for (let entry = this.#entries.pop(); entry !== undefined; entry = this.#entries.pop()) {
      const { made, undo } = entry;
      try {
        await runStep(context, made.step, undo);
        this.#watch({ kind: 'undone', what: made.what });
      } catch (error) {
        const message = errorMessage(error);
        this.#watch({ kind: 'undo-failed', what: made.what, message });
      }
    }
  }
}
