import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage, type Observation } from '@moult/rolling-upgrade/internal';
import type { DefinedSettings, OverrideSource } from '@moult/service';
import { type OverrideReport, readOverrides, reportUnread } from '../../rollout/overrides.js';
import type { MemberSession } from '../session/cluster-session.js';
import { openObservedCluster } from './open-run.js';

/** The sources to read, and the settings to compare them with. */
interface OverrideQuery {
  readonly sources: readonly OverrideSource[];
  readonly settings: DefinedSettings;
}

/**
 * Reads the values that override these settings in a provisioned cluster. `responding` are the nodes to query. Undefined if nothing can
 * override them. Never rejects.
 */
export async function readStackOverrides(
  session: MemberSession,
  stack: ClusterDescription,
  responding: readonly string[],
  { sources: known, settings }: OverrideQuery,
): Promise<OverrideReport | undefined> {
  const sources = known.filter((source) => source.canOverride?.(settings) ?? true);
  if (sources.length === 0) return undefined;
  const all = stack.nodes.map(({ name }) => name);
  try {
    await using opened = await openObservedCluster(session, stack);
    return await readOverrides(sources, opened.reach, { all, responding }, settings);
  } catch (error) {
    return reportUnread(sources, all, errorMessage(error));
  }
}

/** Reads the values that would override the settings that a plan applies. A ready-made release has no settings. Never rejects. */
export async function readTargetOverrides(
  session: MemberSession,
  stack: ClusterDescription,
  { service: { members } }: Observation,
): Promise<OverrideReport | undefined> {
  const { serviceSettings: service, clusterSettings: cluster = {} } = session.release;
  if (service === undefined) return undefined;
  const responding = members.flatMap(({ node, answer }) => (answer.kind === 'answered' ? node : []));
  const sources = (session.release.service.overrides ?? []).filter(({ isPlanned }) => isPlanned !== true);
  return readStackOverrides(session, stack, responding, { sources, settings: { service, cluster } });
}
