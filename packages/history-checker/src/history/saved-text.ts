/** The contents of a file, as raw bytes or decoded text. */
export type Saved = string | Uint8Array;

/** Decodes a file as UTF-8, or as UTF-16 (which Windows PowerShell writes). Removes the byte-order mark, which is invalid in JSON. */
export function savedText(saved: Saved): string {
  if (typeof saved === 'string') return saved.startsWith('\ufeff') ? saved.slice(1) : saved;
  return new TextDecoder(encodingOf(saved)).decode(saved);
}

/** Detects UTF-16 by its byte-order mark, which cannot start a valid UTF-8 text. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
