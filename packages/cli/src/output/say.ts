import { spelledOut, terminalLine } from '@moult/image-builder/internal';
import type { RunEvent } from '@moult/rolling-upgrade/internal';
import {
  type Outcome,
  type OutputSummary,
  reportOutcome,
  ShortOutput,
} from '@moult/operator/internal/output';

/** Collects what a command prints and returns, for `--json` and `--events`. */
export interface OutputRecorder {
  readonly onMessage: (line: string) => void;
  readonly onOutcome?: (outcome: OutputSummary) => void;
  readonly onData: (data: unknown) => void;
  readonly onEvent: (event: RunEvent) => void;
  /** Set if the command prints its own document to standard output, which is then not reserved. Called when it does. */
  readonly onDocument?: () => void;
}

/** The active output recorder. There is at most one, because a process runs one command and has one standard output. */
let recorder: OutputRecorder | undefined;

/** Reserves standard output for the caller, and passes the command's output to it until disposed. */
export function recordOutput(given: OutputRecorder): Disposable {
  recorder = given;
  return {
    [Symbol.dispose]: () => {
      recorder = undefined;
    },
  };
}

/** Set while the command line prints its short output. */
let short: ShortOutput | undefined;

/** Prints summaries in place of details until disposed. The file `log` receives the full output, and its root `home` is kept out of Git. */
export function shortenOutput(log: string, home: string): Disposable {
  short = new ShortOutput(log, process.stderr, home);
  return { [Symbol.dispose]: () => (short = undefined) };
}

/** The short output, while it is on. */
export function findShortOutput(): ShortOutput | undefined {
  return short;
}

/** Prints a message as one line, whatever text it quotes. Messages go to standard error; standard output is for data. */
export function say(line: string): void {
  const text = terminalLine(line);
  if (short === undefined) process.stderr.write(`${text}\n`);
  else short.write(text);
  recorder?.onMessage(text);
}

/** Prints one JSON document to standard output. With `--json` or `--events`, it becomes the `data` of the command's result instead. */
export function printJson(value: unknown): void {
  recorder?.onDocument?.();
  if (isReserved()) recorder?.onData(value);
  else process.stdout.write(`${spelledOut(JSON.stringify(value, undefined, 2))}\n`);
}

/** Prints a result as text to standard output, or to standard error while `--json` or `--events` reserves standard output. */
export function printText(text: string): void {
  recorder?.onDocument?.();
  (isReserved() ? process.stderr : process.stdout).write(text);
}

function isReserved(): boolean {
  return recorder !== undefined && recorder.onDocument === undefined;
}

/** Adds an object's fields to the `data` of the `--json` result, if there is one. Lists of the same name are concatenated. */
export function recordResult(data: unknown): void {
  recorder?.onData(data);
}

/** Adds reason codes, a message and the next command to the `--json` result, if there is one. */
export function recordOutcome(outcome: OutputSummary): void {
  recorder?.onOutcome?.(outcome);
}

/** Passes an engine event to the recorder for `--events`, if one is active. */
export function recordEvent(event: RunEvent): void {
  recorder?.onEvent(event);
}

/** Prints an outcome, and adds it to the `--json` result. */
export function sayOutcome(outcome: Outcome): void {
  reportOutcome({ say, frontend: { onOutcome: recordOutcome } }, outcome);
}
