import type { CommandOptions, LossOptions, RolloutOptions } from './api.js';
import { type ClusterCaller, type Command, runCommand } from './command.js';

/**
 * A command as a person would type it, for the hint that repeats it: its name, then operands and flags. Those that are undefined or false
 * are left out.
 */
type CommandWords =
  | string
  | readonly (string | undefined | Readonly<Record<string, boolean | number | string | undefined>>)[];

function spellOut(line: CommandWords): readonly string[] {
  if (typeof line === 'string') return [line];
  return line.flatMap((part) =>
    typeof part === 'object'
      ? Object.entries(part).flatMap(([flag, value = false]) =>
          value === false ? [] : [value === true ? `--${flag}` : `--${flag}=${String(value)}`],
        )
      : (part ?? []),
  );
}

/** Runs the commands of one caller, and stops them when it is closed. */
export class CommandRunner {
  readonly #caller: ClusterCaller;
  readonly #closed = new AbortController();
  readonly #running = new Set<Promise<unknown>>();

  constructor(caller: ClusterCaller) {
    this.#caller = caller;
  }

  /** Runs a command, and returns its runs and reports. */
  run(
    line: CommandWords,
    options: (LossOptions & RolloutOptions) | undefined,
    work: (command: Command) => Promise<number>,
  ): ReturnType<typeof runCommand> {
    const { writes, acceptLoss, acceptDowntime } = options ?? {};
    const words = [
      ...spellOut(line),
      ...spellOut([{ 'accept-loss': acceptLoss?.join(','), 'accept-downtime': acceptDowntime?.join(',') }]),
    ];
    return this.track(options ?? {}, (signal) =>
      runCommand(this.#caller, { words, signal, writes, acceptLoss, acceptDowntime }, work),
    );
  }

  /** Runs a command, and returns the value that it passes to `answer`. */
  async ask<Value>(
    line: CommandWords,
    options: LossOptions | undefined,
    work: (command: Command, answer: (value: Value) => void) => Promise<number>,
  ): Promise<Value> {
    let answered: Value | undefined;
    await this.run(line, options, (command) => work(command, (value) => (answered = value)));
    return answered as Value;
  }

  async track<Value>(
    { signal }: CommandOptions,
    work: (signal: AbortSignal) => Promise<Value>,
  ): Promise<Value> {
    const running = work(AbortSignal.any([this.#closed.signal, ...(signal === undefined ? [] : [signal])]));
    this.#running.add(running);
    try {
      return await running;
    } finally {
      this.#running.delete(running);
    }
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.allSettled(this.#running);
  }
}
