import { quoteForShell, runOnNode } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { escapeLiteral } from 'pg';
import { asPostgres } from '../client/as-postgres.js';
import { PostgresRefused } from '../client/refusal.js';
import { runInNewSession, type MemberValues } from './read-settings.js';
import type { NamedSlot } from './slot-changes.js';
import type { Values } from './wanted-settings.js';

/** The SQLSTATE of a missing file. */
const undefinedFile = '58P01';

/**
 * Lets a member's server program parse parameters, which changes nothing. Returns a sentence if it rejects one. Safety rule: a reload only
 * logs an invalid value, and then no member would start again.
 */
export async function tryParameters(
  connection: ClusterConnection,
  { node, major }: MemberValues,
  parameters: Values,
): Promise<readonly string[]> {
  const options = Object.entries(parameters).map(
    ([name, value]) => `-c ${quoteForShell(`${name}=${value}`)}`,
  );
  if (options.length === 0) return [];
  const command = `/usr/lib/postgresql/${String(major)}/bin/postgres -C port -D / -c config_file=/dev/null ${options.join(' ')}`;
  const output = await runOnNode(connection, node, `${asPostgres} ${command} 2>&1 || true`);
  const messages = [...output.matchAll(/(?:FATAL|DETAIL|HINT): +(.*?)\.?$/gm)].map(
    ([, message = '']) => message,
  );
  if (messages.length > 0) return [`PostgreSQL rejects clusterSettings: ${messages.join('. ')}.`];
  if (/^\d+$/m.test(output)) return [];
  throw new Error(`${node} could not check the parameters: ${output.slice(0, 500)}`);
}

/** Loads the output plugin of a new slot in a session of its own. Returns a sentence if the member lacks it. */
export async function tryPlugin(
  connection: ClusterConnection,
  node: string,
  { name, plugin }: NamedSlot,
): Promise<readonly string[]> {
  try {
    await runInNewSession(connection, node, ({ query }) => query(`load ${escapeLiteral(plugin)}`));
    return [];
  } catch (error) {
    if (!(error instanceof PostgresRefused && error.code === undefinedFile)) throw error;
    return [
      `logicalSlots.${name} needs the plugin ${plugin}, which ${node} lacks. Add it to the image, and apply that first.`,
    ];
  }
}
