import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** The program that reads a file on the instance, which determines whether the file's text is normalized. */
export type Reader = 'interpreter' | 'cron' | 'other';

/**
 * Normalizes scripts and cron tables to UTF-8 with Unix line endings. A carriage return would become part of the last word (`demo\r`), a
 * byte-order mark hides the shebang line, and cron ignores a table without a final newline. Other files are unchanged.
 */
export function readableBy(reader: Reader, bytes: Buffer): Buffer {
  if (reader === 'other') return bytes;
  // A file without a byte-order mark is not decoded, because it may have any encoding. Editing it as Latin-1 preserves every byte.
  const text = getBOMEncoding(bytes) === null ? bytes : Buffer.from(legacyHookDecode(bytes));
  // A NUL byte means that the script embeds a binary or an archive.
  if (text.includes(0)) return bytes;
  const unix = text.toString('latin1').replaceAll('\r\n', '\n');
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
