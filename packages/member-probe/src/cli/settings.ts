import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { decodeText } from '@moult/service/internal';
import { goDurationMs } from '../ask/duration.js';
import { printAddress, readAddress } from '../transport/address.js';
import type { Bad, ProbeArguments } from './probe.js';

const maxTimeoutMs = 600_000;

/** Parses a duration like "500ms" or "2s" into milliseconds, or returns the error. */
export function readDuration(option: string, text: string): number | Bad {
  const ms = goDurationMs(text);
  if (ms === null) return bad(`${option} "${text}" is not a duration like 500ms or 2s`);
  if (ms < 1 || ms > maxTimeoutMs) return bad(`${option} "${text}" is not between 1ms and 10m`);
  return ms;
}

/** Parses the members' addresses. A duplicate is an error. */
export function readAddresses(
  texts: readonly string[],
  defaultPort: number,
): ProbeArguments['addresses'] | Bad {
  const read: { readonly text: string; readonly address: ProbeArguments['addresses'][number]['address'] }[] =
    [];
  for (const text of texts) {
    const one = readAddress(text, defaultPort);
    if (one.kind === 'bad') return bad(`--${one.because}`);
    read.push({ text, address: one.address });
  }
  const printed = read.map(({ address }) => printAddress(address));
  const twice = printed.find((text, at) => printed.indexOf(text) !== at);
  return twice === undefined ? read : bad(`--address ${twice} is given twice`);
}

/** The size limit of a file named by an option (bytes), above any real CA bundle. */
const longestOptionFile = 16 * 1024 * 1024;

/** Reads a file that an option names, in any common text encoding. */
export async function readOptionFile(option: string, path: string): Promise<{ readonly text: string } | Bad> {
  try {
    const found = await stat(path);
    if (found.size <= longestOptionFile) {
      // A pipe has no size, so read one byte beyond the limit to detect that it is too long.
      const piped = (): Promise<Buffer> => buffer(createReadStream(path, { end: longestOptionFile }));
      const bytes = found.isFile() ? await readFile(path) : await piped();
      if (bytes.length <= longestOptionFile) return { text: decodeText(bytes) };
    }
    return bad(`${option} ${path}: is longer than 16 MiB, so it is probably the wrong file`);
  } catch (error) {
    return bad(`${option} ${path}: ${error instanceof Error ? error.message : 'unreadable'}`);
  }
}

/** Creates a command-line error with this message. */
export function bad(because: string): Bad {
  return { kind: 'bad', because };
}
