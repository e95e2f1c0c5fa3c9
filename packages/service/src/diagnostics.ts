import type { MemberProblem } from '@moult/rolling-upgrade/internal';

/** A line of a service's log that identifies a problem. */
export interface LogSignature extends MemberProblem {
  readonly pattern: RegExp;
  /**
   * A signature applies to a unit that keeps failing. Set this if the unit keeps running, or exits cleanly, despite the problem. The pattern
   * must then be anchored at the start of the line, because a running service also logs its clients' text.
   */
  readonly alsoWhile?: 'running' | 'stopped';
}

/** How to read the log of one systemd unit of an unhealthy member. The node selects lines with `grep -P`, which must accept every pattern. */
export interface UnitDiagnostics {
  /** The unit's name, without `.service`. */
  readonly unit: string;
  /** Matches the line with which the service reports that it works. Earlier lines are ignored. */
  readonly ready?: RegExp;
  /** Matches the lines that report an error. The first one of a failed start is quoted. */
  readonly error: RegExp;
  /** Reduces a line, of which at most 1,000 bytes are read, to the text to quote. Omit to quote all of it. */
  readonly quote?: (line: string) => string;
  /** The first signature that matches any line applies, so list damage after everything that can resemble it. */
  readonly signatures: readonly LogSignature[];
}

const redactions: readonly (readonly [RegExp, string])[] = [
  [/-----BEGIN [A-Z ]*KEY-----.*/s, '(redacted)'],
  [/(:\/\/[^\s:/@]*:)\S+@/g, '$1(redacted)@'],
  [
    /((?:passw(?:or)?d|pwd|secret|token|encrypt)[\w-]*(?:\\?["']?\s*[=:]\s*|\s+(?=['"])))(?:'(?:[^']|'')*'|\\?"(?:[^"\\]|\\[^"])*\\?"|\S+)/gi,
    '$1(redacted)',
  ],
  // Databases print statements and rows after these words.
  [/\b(DETAIL:|STATEMENT:|CONTEXT:|dup key:|DecoratedKey\().*/s, '$1 (redacted)'],
];

/** Prepares a service's log text for a message: removes `secrets`, likely credentials, rows and control characters, and shortens it. Pure. */
export function redactLog(text: string, secrets: readonly string[] = [], maxLength = 300): string {
  let redacted = text;
  for (const secret of secrets) if (secret !== '') redacted = redacted.replaceAll(secret, '(redacted)');
  for (const [pattern, replacement] of redactions) redacted = redacted.replace(pattern, replacement);
  const line = redacted.replaceAll(/[\p{Cc}\s]+/gu, ' ').trim();
  return line.length > maxLength ? `${line.slice(0, maxLength)}…` : line;
}
