import { type ObservedAgent, formatNames, type ObservedService } from '@moult/rolling-upgrade/internal';

/** The field of `status --json` and `plan --json` about client agents. It is absent if the service has none, or no member answers. */
export interface AgentStatus {
  readonly agents?: readonly ObservedAgent[];
}

/** The agents of an observation, by name. Pure. */
export function summariseAgents({ agents }: ObservedService): AgentStatus {
  return agents === undefined
    ? {}
    : { agents: agents.toSorted((one, other) => compare(one.name, other.name)) };
}

/** Counts the agents by version, and names those that are away, or older than the newest of the members' `versions`. Pure. */
export function formatAgents({ agents = [] }: AgentStatus, versions: readonly string[]): readonly string[] {
  if (agents.length === 0) return [];
  const alive = agents.filter(({ state }) => state === 'alive');
  const counts = [...new Set(alive.map(nameVersion))]
    .toSorted(compare)
    .map((version) => `${String(alive.filter((one) => nameVersion(one) === version).length)} on ${version}`);
  const away = (['failed', 'left'] as const).flatMap((state) => {
    const names = agents.filter((one) => one.state === state).map(({ name }) => name);
    return names.length === 0 ? [] : `${String(names.length)} ${state} (${formatNames(names)})`;
  });
  const running = `${String(alive.length)} alive${counts.length === 0 ? '' : ` (${formatNames(counts)})`}`;
  return [`agents: ${[running, ...away].join(', ')}`, ...nameOldAgents(alive, versions)];
}

function nameOldAgents(agents: readonly ObservedAgent[], versions: readonly string[]): readonly string[] {
  const newest = versions.map(seriesOf).toSorted(compare).at(-1) ?? '';
  const old = agents.filter(({ version }) => version !== null && compare(seriesOf(version), newest) < 0);
  if (old.length === 0) return [];
  const names = formatNames(old.map((one) => `${one.name} (${nameVersion(one)})`));
  return [
    `warning: These agents are older than the servers' ${newest}: ${names}. Upgrade them after the servers.`,
  ];
}

const nameVersion = ({ version }: ObservedAgent): string => version ?? 'an unknown version';

const seriesOf = (version: string): string => version.split('.').slice(0, 2).join('.');

const compare = (one: string, other: string): number => one.localeCompare(other, 'en', { numeric: true });
