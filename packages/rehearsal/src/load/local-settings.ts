import type { ResolvedCluster } from '@moult/operator/internal';
import type { LoadProfile } from '@moult/service';

/** Applies the settings that a heavy load needs where the members share one host's memory, and describes each. Pure. */
export function withLocalSettings(
  definition: ResolvedCluster,
  load: LoadProfile | undefined,
): { readonly definition: ResolvedCluster; readonly substitutions: readonly string[] } {
  if (load?.localSettings === undefined) return { definition, substitutions: [] };
  const { service } = definition;
  return {
    definition: {
      ...definition,
      service: { ...service, settings: { ...service.settings, ...load.localSettings } },
    },
    substitutions: Object.entries(load.localSettings).map(
      ([key, value]) => `The setting ${key} was ${value}, because the members shared this host's memory.`,
    ),
  };
}
