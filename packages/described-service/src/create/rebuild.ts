import { quoteForShell, runOnNode } from '@moult/member-probe';
import type { Rebuild, RebuildContext } from '@moult/service';
import type { Creation } from '../format/creation.js';
import { markers, runScriptProgram } from './node-files.js';

/** The limit of the script `rejoin.remove` (ms), which may start several JVMs. */
const removeMs = 120_000;

/** Builds the capability `rebuild` from a description's `rejoin`. The emptied node runs `prepare` and `finish` itself. */
export function buildRebuild(service: string, { needs }: NonNullable<Creation['rejoin']>): Rebuild {
  return {
    needs,
    remove: (context) => removeMember(service, context),
    clear: [service],
    create: [markers.founded, markers.rejoin],
  };
}

/** Safety rule: the script runs even if the description has none, because it also refuses an image that cannot rejoin. */
async function removeMember(service: string, { connection, node }: RebuildContext): Promise<void> {
  const [healthy] = connection.nodes;
  if (healthy === undefined) throw new Error('no other member is healthy');
  const words = ['/usr/lib/moult/run-as', service, runScriptProgram, 'rejoin.remove', node.serviceAddress];
  await runOnNode(connection, healthy, words.map(quoteForShell).join(' '), removeMs);
}
