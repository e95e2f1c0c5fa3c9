import { spelledOut, terminalLine } from '@moult/image-builder';

/** Prints a message as one line, whatever text it quotes. Messages go to standard error; standard output is for data. */
export function say(line: string): void {
  process.stderr.write(`${terminalLine(line)}\n`);
}

/** Prints one JSON document to standard output. */
export function printJson(value: unknown): void {
  process.stdout.write(`${spelledOut(JSON.stringify(value, undefined, 2))}\n`);
}
