/** Declared here because this package loads no runtime's types. Every JavaScript runtime provides it. */
declare const TextDecoder: new (encoding: string) => { decode(bytes: Uint8Array): string };

/**
 * Decodes a text file that is in UTF-8, or in UTF-16 as Windows PowerShell writes it. Removes the byte-order mark, and converts line
 * endings to LF.
 */
export function savedText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll('\r\n', '\n');
}

/** UTF-16 is recognized by its byte-order mark, which is never valid UTF-8. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Cleans up the value of an environment variable or flag. Removes a trailing carriage return (from env files saved on Windows), enclosing
 * quotes (from env files that no shell parses) and surrounding spaces (from pasted text). Spaces are kept if `isPath` accepts the value; it
 * is called only when there are any. Pure.
 */
export function savedValue(text: string, isPath: (text: string) => boolean = () => false): string {
  const line = text.replace(/^\uFEFF/, '').replace(/[\r\n]+$/, '');
  const value = line === line.trim() || isPath(line) ? line : line.trim();
  return /^(["'])(.*)\1$/s.exec(value)?.[2] ?? value;
}
