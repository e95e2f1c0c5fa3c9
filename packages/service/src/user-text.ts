import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Decodes a text file that is in UTF-8, or in UTF-16 as Windows PowerShell writes it, and converts its line endings to LF. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes).replaceAll('\r\n', '\n');
}

/** Removes the white space and the quotes around the value of a variable or flag, which env files that no shell parses leave. Pure. */
export function cleanValue(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/s, '$2');
}
