/** The program that reads a file on the instance, which determines whether the file's text is normalized. */
export type Reader = 'interpreter' | 'cron' | 'other';

const byteOrderMark = Buffer.from([0xef, 0xbb, 0xbf]);

/**
 * Normalizes scripts and cron tables to UTF-8 with Unix line endings. A carriage return would become part of the last word (`demo\r`), a
 * byte-order mark hides the shebang line, and cron ignores a table without a final newline. Other files are unchanged.
 */
export function readableBy(reader: Reader, bytes: Buffer): Buffer {
  if (reader === 'other') return bytes;
  const wide = utf16Of(bytes);
  const text = wide === undefined ? bytes : Buffer.from(new TextDecoder(wide).decode(bytes));
  const marked = text.subarray(0, 3).equals(byteOrderMark);
  // A NUL byte means that the script embeds a binary or an archive, so leave it unchanged. Other scripts are edited as Latin-1, which
  // preserves every byte.
  if (text.includes(0)) return bytes;
  const unix = text
    .subarray(marked ? 3 : 0)
    .toString('latin1')
    .replaceAll('\r\n', '\n');
  const whole = reader === 'cron' && unix !== '' && !unix.endsWith('\n') ? `${unix}\n` : unix;
  return Buffer.from(whole, 'latin1');
}

/** Classifies a file by its destination and contents. A file with a shebang line, or one that a shell sources, is a script. */
export function readerAt(to: string, bytes: Buffer): Reader {
  if (/^\/(?:etc\/crontab$|etc\/cron\.d\/|var\/spool\/cron\/)/.test(to)) return 'cron';
  const sourced = /\.(?:sh|bash)$/.test(to) || /^\/etc\/(?:default|profile\.d)\//.test(to);
  return sourced || readableBy('interpreter', bytes.subarray(0, 64)).toString('latin1').startsWith('#!')
    ? 'interpreter'
    : 'other';
}

/** Detects UTF-16 by its byte-order mark, the only reliable indicator. */
export function utf16Of(bytes: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : undefined;
}
