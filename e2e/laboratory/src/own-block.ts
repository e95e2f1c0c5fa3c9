import { createServer } from 'node:net';
import { listHostBlocks } from '@moult/local-cloud/internal';

/**
 * Reserves the first free `10.x` block of a range for this process, across all test suites and checkouts on this host, and returns `x`. The
 * lock is an abstract socket, which belongs to the network namespace and disappears with a killed process. Blocks that this host still
 * routes, such as leftover bridges, are skipped.
 */
export async function takeBlock(first: number, count: number): Promise<number> {
  const routed = await listHostBlocks();
  for (let block = first; block < first + count; block += 1) {
    if (routed.some((one) => one.startsWith(`10.${String(block)}.`))) continue;
    if (await isTaken(block)) return block;
  }
  throw new Error(`all blocks from 10.${String(first)} to 10.${String(first + count - 1)} are in use`);
}

async function isTaken(block: number): Promise<boolean> {
  const server = createServer().unref();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(`\0moult-block-${String(block)}`, () => resolve(true));
  });
}
