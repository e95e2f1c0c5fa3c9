/** Runs shutdown steps in reverse order. Every step runs even if an earlier one fails, and repeated calls are idempotent. */
export class Teardown {
  readonly #steps: (() => Promise<unknown>)[] = [];
  #done: Promise<void> | undefined;

  /** Adds a step that runs before all steps added earlier. */
  add(step: () => Promise<unknown>): void {
    this.#steps.push(step);
  }

  /** Adds a step that runs after all others. */
  addLast(step: () => Promise<unknown>): void {
    this.#steps.unshift(step);
  }

  /** Runs the steps, and then throws an AggregateError if any failed. */
  run(): Promise<void> {
    this.#done ??= this.#run();
    return this.#done;
  }

  async #run(): Promise<void> {
    const errors: unknown[] = [];
    for (const step of this.#steps.reverse()) {
      await step().catch((error: unknown) => errors.push(error));
    }
    if (errors.length > 0) throw new AggregateError(errors, 'The cloud could not be shut down completely.');
  }
}
