import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import type { PostgresClient } from '../client/client.js';
import type { ClusterSettings } from '../client/patroni.js';
import type { MemberFacts } from '../gather/observation.js';
import { type ClusterOrigin, formatPatronictl } from '../health/printed-commands.js';
import { readDeclaredSlots } from './declared.js';

/** The parameter that lists the output plugins that slots may use. It exists since PostgreSQL 15.19, 18.6 and the releases of the same day. */
export const pluginsParameter = 'output_plugin_libraries';

const defaultPlugins = 'pgoutput, test_decoding';

const storedPlugins = z.object({
  postgresql: z.object({ parameters: z.object({ [pluginsParameter]: z.string() }) }),
});

/** The plugins of the slots that Patroni keeps. Pure. */
export function listDeclaredPlugins(settings: ClusterSettings): readonly string[] {
  return [...readDeclaredSlots(settings).values()].map(({ plugin }) => plugin);
}

/** The plugins that a value of the parameter rejects. `allowed` is undefined on a release without the parameter, which rejects none. Pure. */
function listRejectedPlugins(allowed: string | undefined, plugins: readonly string[]): readonly string[] {
  const names = allowed?.split(',').map((name) => name.trim().replace(/^"(.*)"$/, '$1'));
  return [...new Set(plugins)].filter((plugin) => names?.includes(plugin) === false);
}

/** Appends the plugins that a value of the parameter lacks. Pure. */
export function addPlugins(allowed: string, plugins: readonly string[]): string {
  const added = listRejectedPlugins(allowed, plugins).map((name) =>
    /^\w+$/.test(name) ? name : `"${name}"`,
  );
  return [allowed, ...added].filter((part) => part.trim() !== '').join(', ');
}

/**
 * Stores the declared slots' plugins in Patroni, before a member gets a release that would reject their consumers. Patroni passes the
 * parameter only to releases that know it. Safety rule: the list restricts what replication users may load, so no other plugin is added.
 */
export async function allowDeclaredPlugins(primary: PostgresClient, limits: CallOptions): Promise<void> {
  const settings = await primary.settings(limits);
  const plugins = listDeclaredPlugins(settings);
  const stored = storedPlugins.safeParse(settings).data?.postgresql.parameters[pluginsParameter];
  if (listRejectedPlugins(stored ?? defaultPlugins, plugins).length === 0) return;
  const allowed = stored ?? (await primary.status(limits)).outputPlugins ?? defaultPlugins;
  const parameters = { [pluginsParameter]: addPlugins(allowed, plugins) };
  await primary.changeSettings({ postgresql: { parameters } }, limits);
}

/** Why a switchover would lock out consumers that the primary serves; null if it would not. */
export async function findPluginObstacle(
  {
    primary,
    successor,
  }: { readonly primary: PostgresClient; readonly successor: () => Promise<PostgresClient> },
  settings: ClusterSettings,
  limits: CallOptions,
): Promise<string | null> {
  const plugins = listDeclaredPlugins(settings);
  if (plugins.length === 0) return null;
  const next = await successor();
  const [now, then] = await Promise.all([primary.status(limits), next.status(limits)]);
  const rejectedNow = listRejectedPlugins(now.outputPlugins, plugins);
  const rejected = listRejectedPlugins(then.outputPlugins, plugins).filter(
    (one) => !rejectedNow.includes(one),
  );
  if (rejected.length === 0) return null;
  return `${pluginsParameter} on ${next.label} lacks ${rejected.join(', ')}, so it would reject logical consumers: correct the value of its image or of ALTER SYSTEM`;
}

/** Warns if the primary rejects the consumers of a declared slot. Pure. */
export function warnOfRejectedPlugins(leader: MemberFacts | null, origin: ClusterOrigin): readonly string[] {
  if (leader === null) return [];
  const rejected = listRejectedPlugins(leader.database.outputPlugins, listDeclaredPlugins(leader.settings));
  if (rejected.length === 0) return [];
  const { name, scope } = leader.patroni;
  const value = `${pluginsParameter}=${addPlugins(leader.database.outputPlugins ?? '', rejected)}`;
  const edit = formatPatronictl(origin, 'edit-config', scope, '--force', '--quiet', '-p', value);
  return [
    `The primary rejects logical consumers, because ${pluginsParameter} lacks ${rejected.join(', ')}. ${origin === 'created' ? 'Apply the definition, or run' : 'Run'} on ${name}: ${edit}`,
  ];
}
