import { gunzipSync } from 'node:zlib';

/** Limit of the decompressed size (bytes). User data has at most 16 KiB, and gzip compresses by at most about 1000:1. */
const longest = 32 * 1024 * 1024;

/** Nesting limit. A few layers are common: a compressed message with base64 parts, one of which contains a file. */
const deepest = 4;

/** The minimum length of a base64 block. Shorter matches are ordinary words. */
const shortestBlock = 40;

/** Decompresses user data, and appends the decoded text of its base64 blocks (MIME parts, files of `write_files`). Pure. */
export function userDataText(bytes: Uint8Array, depth = 0): string {
  const text = new TextDecoder().decode(inflated(bytes)).replaceAll(/\r\n?/g, '\n');
  if (depth === deepest) return text;
  // Binary content, such as a key, decodes to harmless noise.
  const inner = blocksIn(text).map((block) => userDataText(Buffer.from(block, 'base64'), depth + 1));
  return [text, ...inner].join('\n');
}

function inflated(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: longest });
  } catch {
    // Invalid gzip data is returned unchanged. It is harmless, because cloud-init cannot read it either.
    return bytes;
  }
}

/** Joins consecutive lines of pure base64 into blocks. The first line may follow a key (`content: …`). */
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
