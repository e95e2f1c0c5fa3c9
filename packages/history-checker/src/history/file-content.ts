import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** The contents of a file, as raw bytes or decoded text. */
export type FileContent = string | Uint8Array;

/** Decodes a file as UTF-8, or as UTF-16 (which Windows PowerShell writes). Removes the byte-order mark, which is invalid in JSON. */
export function decodeText(content: FileContent): string {
  return typeof content === 'string' ? content.replace(/^\ufeff/, '') : legacyHookDecode(content);
}
