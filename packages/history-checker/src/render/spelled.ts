/** Control characters, Unicode line separators and bidirectional text controls. */
const commands = /[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]/gu;

/**
 * Escapes control characters as in JSON, so that untrusted names and values cannot change terminal colours, move the cursor or start a new
 * line, and remain distinguishable.
 */
export function spelled(line: string): string {
  return line.replaceAll(commands, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
