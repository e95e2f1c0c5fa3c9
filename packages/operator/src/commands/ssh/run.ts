import type { CommandRequest } from './index.js';
import { createNodeAccess, type NodeOwner, runOnNode } from './node-access.js';

/** Runs a command on a node, and returns its exit code. As with OpenSSH, the words are joined. */
async function run(
  owner: NodeOwner,
  { words: [node = '', ...words], ...options }: CommandRequest,
): Promise<number> {
  return runOnNode(
    await createNodeAccess(owner),
    node,
    words.length === 0 ? undefined : words.join(' '),
    options,
  );
}

export { run as runAdopted, run as runProvisioned };
