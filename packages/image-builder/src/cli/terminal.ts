import { spelledOut } from '../machine/terminal-line.js';

/** The output channels of the commands: machine-readable results and human-readable text. */
export interface Terminal {
  /** Receives a command's result, which the CLI prints to standard output. */
  readonly answer: (value: unknown) => void;
  /** The stream for human-readable text, usually standard error. Progress is animated only if it is a TTY. */
  readonly screen: NodeJS.WritableStream & { readonly isTTY?: boolean; readonly columns?: number };
}

/** Creates a {@link Terminal} that writes results as JSON to `output` and text to `screen`. */
export function terminal(output: NodeJS.WritableStream, screen: Terminal['screen']): Terminal {
  return {
    answer: (value) => void output.write(`${spelledOut(JSON.stringify(value, undefined, 2))}\n`),
    screen,
  };
}
