import { CommandFailed } from '@moult/service';

/**
 * Parses the value of a flag that takes a positive whole number.
 * @throws {CommandFailed} (1) if it is anything else.
 */
export function parseCount(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw CommandFailed.of('invalid-input', 1, `${flag}: ${text} is not a positive whole number.`);
}
