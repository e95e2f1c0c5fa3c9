import { formatReset } from '../health/printed-commands.js';
import { slotName } from '../health/judge-member.js';
import { matchesDeclaration, type SlotDeclaration } from '../slots/declared.js';
import type { ClusterValues, MemberValues, ParameterState } from './read-settings.js';
import type { Values, WantedSettings } from './wanted-settings.js';

/** Patroni's defaults, in seconds. */
const defaultTimeouts: Values = {
  ttl: '30',
  retry_timeout: '10',
  loop_wait: '10',
  primary_start_timeout: '300',
};

/** The timeouts that Patroni runs with, in seconds. Pure. */
export function readTimeouts({ config }: Pick<ClusterValues, 'config'>): Values {
  return Object.fromEntries(
    Object.entries(defaultTimeouts).map(([name, value]) => [name, String(Number(config[name] ?? value))]),
  );
}

/**
 * Why the cluster cannot take the settings, a sentence each. `overrides` are the sources to check: a plan leaves out the image, because the
 * same change may replace it. Pure.
 */
export function findUnfitSettings(
  cluster: ClusterValues,
  wanted: WantedSettings,
  overrides: readonly ParameterState['overriddenBy'][],
): readonly string[] {
  return [
    ...cluster.members.flatMap((member) => findLowLimits(member, wanted.parameters)),
    ...Object.keys(wanted.parameters).flatMap((name) => findUnsettable(cluster, name, overrides)),
    ...findShortLease(cluster, wanted.timeouts),
    ...Object.entries(wanted.slots).flatMap(([name, slot]) =>
      slot ? findSlotConflict(cluster, name, slot) : [],
    ),
    ...findSlotShortage(cluster, wanted),
  ];
}

/** Safety rule: no limit falls below its use. The standbys would start, but the primary would not, or would turn clients away. */
function findLowLimits({ node, needed, slots }: MemberValues, wanted: Values): readonly string[] {
  return [
    ...Object.entries(needed)
      .filter(([name, used]) => Number(wanted[name] ?? Infinity) < used)
      .map(([name, used]) => `clusterSettings.${name} is below the ${String(used)} that ${node} uses now.`),
    ...(slots.length > 0 && wanted['wal_level'] === 'replica'
      ? [`clusterSettings.wal_level must be logical while ${node} has logical replication slots.`]
      : []),
  ];
}

/** Patroni would accept these parameters with at most a line in its log, and they would have no effect. */
function findUnsettable(
  { members, primary }: ClusterValues,
  name: string,
  overrides: readonly ParameterState['overriddenBy'][],
): readonly string[] {
  const { context = null } = primary.parameters[name] ?? {};
  const key = `clusterSettings.${name}`;
  if (context === 'internal') return [`${key} is read-only.`];
  // The parameters of extensions have a dot, and are unknown until their library is loaded.
  if (context === null && !name.includes('.'))
    return [`${key} is not a parameter of PostgreSQL ${String(primary.major)}.`];
  return overrides.flatMap((source) => {
    const nodes = members
      .filter(({ parameters }) => parameters[name]?.overriddenBy === source)
      .map(({ node }) => node);
    const remedy = source === 'the image' ? 'remove it from one of them' : `run "${formatReset(name)}" there`;
    return nodes.length === 0
      ? []
      : [`${key} is overridden by ${String(source)} on ${nodes.join(', ')}: ${remedy}.`];
  });
}

/** Patroni would silently shorten `loop_wait` or `retry_timeout`. */
function findShortLease(cluster: ClusterValues, wanted: Values): readonly string[] {
  const { ttl, retry_timeout: retry, loop_wait: loop } = { ...readTimeouts(cluster), ...wanted };
  const least = Number(loop) + 2 * Number(retry);
  if (!('ttl' in wanted || 'retry_timeout' in wanted) || Number(ttl) >= least) return [];
  return [
    `clusterSettings.ttl must be at least ${String(least)}, not ${String(ttl)}: twice the retry_timeout of ${String(retry)}, plus Patroni's loop_wait of ${String(loop)}.`,
  ];
}

/** Safety rule: Patroni drops a slot that is declared with another database or plugin. */
function findSlotConflict(
  { members, primary }: ClusterValues,
  name: string,
  wanted: SlotDeclaration,
): readonly string[] {
  const key = `logicalSlots.${name}`;
  const owner = members.find(({ node }) => slotName(node) === name);
  if (owner !== undefined) return [`${key} has the name of the slot that Patroni keeps for ${owner.node}.`];
  const slot = primary.slots.find((one) => one.name === name);
  if (slot === undefined || matchesDeclaration(slot, wanted)) return [];
  const existing = JSON.stringify({ database: slot.database, plugin: slot.plugin });
  return [
    `${key} differs from the existing slot, which has ${existing}. Correct it, or drop that slot first by setting it to false.`,
  ];
}

/** Two slots stay free, which a member needs while it clones the primary. */
function findSlotShortage(
  { primary }: ClusterValues,
  { slots, parameters }: WantedSettings,
): readonly string[] {
  const added = Object.keys(slots).filter(
    (name) => slots[name] && !primary.slots.some((one) => one.name === name),
  );
  const least = (primary.needed['max_replication_slots'] ?? 0) + added.length + 2;
  if (added.length === 0 || Number(parameters['max_replication_slots'] ?? primary.maxSlots) >= least)
    return [];
  return [`logicalSlots needs clusterSettings.max_replication_slots of at least ${String(least)}.`];
}
