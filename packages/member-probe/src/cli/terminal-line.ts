import { stripVTControlCharacters } from 'node:util';

/** The characters that some terminal or file format treats as a line break. */
const lineBreaks = /[\n\r\v\f\u0085\u2028\u2029]+[ \t]*/g;

/** Control characters except tab, and bidirectional text controls. */
const controls = /(?!\t)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;

/** Sanitizes untrusted text for one terminal line, so that it cannot forge a line, change colours or move the cursor. Pure. */
export function terminalLine(text: string): string {
  return stripVTControlCharacters(text).replaceAll(lineBreaks, ' ').replaceAll(controls, '');
}

/**
 * Escapes control characters as JSON does (`\\u009b`), including those that `JSON.stringify` leaves alone. Newlines and tabs are kept, and
 * a JSON document keeps its value. Pure.
 */
export function spelledOut(text: string): string {
  const obeyed = /(?![\t\n])[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]/gu;
  return text.replaceAll(obeyed, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
