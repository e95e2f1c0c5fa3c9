import { gunzipSync } from 'node:zlib';

/** User data has 16 KiB at most, and nothing shrinks to less than a thousandth. */
const longest = 32 * 1024 * 1024;

/** A few layers are usual: a compressed message with parts in base64, and a file in one of them. */
const deepest = 4;

/** Shorter ones are words. */
const shortestBlock = 40;

/**
 * The text of user data: decompressed, and with everything in it that is written in base64 (parts of a MIME message, files of
 * `write_files`) as text behind it. Pure.
 */
export function userDataText(bytes: Uint8Array, depth = 0): string {
  const text = new TextDecoder().decode(inflated(bytes)).replaceAll(/\r\n?/g, '\n');
  if (depth === deepest) return text;
  // What is no text, such as a key, has no lines that mean anything.
  const inner = blocksIn(text).map((block) => userDataText(Buffer.from(block, 'base64'), depth + 1));
  return [text, ...inner].join('\n');
}

function inflated(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: longest });
  } catch {
    // cloud-init cannot read it either.
    return bytes;
  }
}

/** Lines that are base64 and nothing else, joined where they follow each other; the first may stand behind a key (`content: …`). */
function blocksIn(text: string): readonly string[] {
  const blocks = [''];
  for (const line of text.split('\n')) {
    const [, key, piece] =
      /^\s*((?:-\s*)?["']?[\w-]+["']?\s*:)?\s*["']?([A-Za-z0-9+/]+={0,2})["']?\s*,?\s*$/.exec(line) ?? [];
    if (piece === undefined || key !== undefined || blocks.at(-1)?.endsWith('=')) blocks.push('');
    if (piece !== undefined) blocks.push((blocks.pop() ?? '') + piece);
  }
  return blocks.filter((block) => block.length >= shortestBlock);
}
