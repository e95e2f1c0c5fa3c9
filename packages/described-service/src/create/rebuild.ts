import { quoteForShell } from '@moult/member-probe/internal';
import { type Rebuild, type RebuildContext, redactLog } from '@moult/service';
import type { Creation } from '../format/creation.js';
import { markers, runScriptProgram } from './node-files.js';

/** The limit of the script `rejoin.remove` (ms), which may start several JVMs. */
const removeMs = 120_000;

/** Builds the capability `rebuild` from a description's `rejoin`. The emptied node runs `prepare` and `finish` itself. */
export function buildRebuild(
  service: string,
  { needs }: NonNullable<Creation['rejoin']>,
  listOnlyCopies: NonNullable<Rebuild['listOnlyCopies']>,
): Rebuild {
  return {
    needs,
    listOnlyCopies,
    remove: (context) => removeMember(service, context),
    clear: [service],
    create: [markers.founded, markers.rejoin],
  };
}

/** Safety rule: the script runs even if the description has none, because it also refuses an image that cannot rejoin. */
async function removeMember(service: string, { connection, node }: RebuildContext): Promise<void> {
  const [healthy] = connection.nodes;
  if (healthy === undefined || connection.run === undefined)
    throw new Error('no healthy member can run scripts');
  const words = ['/usr/lib/moult/run-as', service, runScriptProgram, 'rejoin.remove', node.serviceAddress];
  const text = `exec ${words.map(quoteForShell).join(' ')}`;
  const { code, stderr } = await connection.run(healthy, { text, deadlineMs: removeMs });
  if (code === 0) return;
  // Safety rule: the error is journaled, and a script's output may contain secrets.
  const secrets = [...(await connection.secrets()).values()];
  throw new Error(`${healthy}: ${redactLog(stderr, secrets, 500)}`);
}
