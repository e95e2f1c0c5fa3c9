import { spelledOut, terminalLine } from '@moult/image-builder';

/** One line for a person, whatever is quoted in it. Everything that is said goes to standard error; standard output is for data. */
export function say(line: string): void {
  process.stderr.write(`${terminalLine(line)}\n`);
}

/** Data for a program: one JSON document on standard output. */
export function printJson(value: unknown): void {
  process.stdout.write(`${spelledOut(JSON.stringify(value, undefined, 2))}\n`);
}
