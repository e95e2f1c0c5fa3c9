import { stripVTControlCharacters } from 'node:util';

/** Characters that some terminals or editors treat as line breaks. */
const lineBreaks = /[\n\r\v\f\u0085\u2028\u2029]+[ \t]*/g;

/** Control characters other than tab, and bidirectional text controls. */
const controls = /(?!\t)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;

/**
 * Sanitizes untrusted text (an error, a name, an instance's output) into one terminal line, so that it cannot forge this command's output,
 * change colours, move the cursor or erase text.
 */
export function terminalLine(text: string): string {
  return stripVTControlCharacters(text).replaceAll(lineBreaks, ' ').replaceAll(controls, '');
}

/**
 * Escapes the terminal control characters that JSON.stringify leaves raw, such as U+009B. Newlines and tabs are kept, and a JSON document
 * keeps its meaning.
 */
export function spelledOut(text: string): string {
  const obeyed = /(?![\t\n])[\p{Cc}\u2028\u2029\u202A-\u202E\u2066-\u2069]/gu;
  return text.replaceAll(obeyed, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
