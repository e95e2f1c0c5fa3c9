import { defaultSettings, type PlanRequest, type Settings } from '@moult/rolling-upgrade/internal';

type Target = Pick<PlanRequest, 'nodeTargets' | 'release'>;

/** Adapts a rollout's versions and default settings to the traits of its service. Pure. */
export function adaptToService({
  release,
  nodeTargets = [],
  rules: { traits },
}: Target & Pick<PlanRequest, 'rules'>): Target {
  // The operator, or the journal of an earlier run, may give a version with its suffix.
  const plain = (version: string): string => toPlannedVersion(traits, version);
  return {
    release: {
      ...release,
      serviceVersion: plain(release.serviceVersion),
      settings: allowForQueries(release.settings, traits.queryMs),
    },
    nodeTargets: nodeTargets.map((one) => ({ ...one, serviceVersion: plain(one.serviceVersion) })),
  };
}

/** A version as a plan has it: without its prefix and suffix, if the service compares versions that way. Pure. */
export function toPlannedVersion(
  { plainVersions }: { readonly plainVersions?: true },
  version: string,
): string {
  return plainVersions === true ? (/^v?(\d+\.\d+\.\d+)/.exec(version)?.[1] ?? version) : version;
}

/** An observation or a call makes up to three queries in sequence. Slow queries also load the members, so they are sent less often. */
function allowForQueries(settings: Settings, queryMs = 0): Settings {
  const raise = (key: 'callMs' | 'freshMs' | 'pollMs', least: number): number =>
    settings[key] === defaultSettings[key] ? Math.max(settings[key], Math.ceil(least)) : settings[key];
  const callMs = raise('callMs', 3 * queryMs);
  const leaseMs = Math.max(settings.leaseMs, 2 * callMs);
  return {
    ...settings,
    callMs,
    leaseMs,
    freshMs: raise('freshMs', 3 * queryMs),
    pollMs: raise('pollMs', queryMs / 8),
  };
}
