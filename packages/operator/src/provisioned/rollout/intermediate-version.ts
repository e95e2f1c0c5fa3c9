import type { Refusal } from '@moult/rolling-upgrade';
import type { CommandHints } from '../../render/command-hints.js';
import type { ClusterRelease } from '../release/cluster-release.js';

/** What an operator does about a step that is too long for the service: a sentence, and the command to begin with. */
export interface IntermediateVersion {
  readonly sentence: string;
  readonly next: string | undefined;
}

/**
 * The image to build where nothing but the version of the service is in the way. A cluster goes to another release with the version that
 * it has, because that can be undone, and from one version to the next afterwards. Null where another version does not help.
 */
export function intermediateVersion(
  { release, typed }: { readonly release: ClusterRelease; readonly typed: CommandHints },
  refusals: readonly Refusal[],
  has: string,
): IntermediateVersion | null {
  const changesRelease = has !== release.name;
  const versions = refusals.flatMap((refusal) =>
    refusal.kind === 'version-path' && refusal.next !== undefined
      ? [changesRelease ? refusal.from : refusal.next]
      : [],
  );
  // Where nodes differ, the newest one is behind nobody.
  const version = versions.sort((one, other) => one.localeCompare(other, 'en', { numeric: true })).at(-1);
  if (version === undefined || versions.length < refusals.length) return null;
  const { image, service } = release;
  const why = changesRelease
    ? `Go from ${has} to ${release.name} with the version that the cluster has, which can be undone, and change the version afterwards. `
    : '';
  return {
    sentence: `${why}Build the image ${image.name} ${image.version} with ${service.name} ${version}, then type this command again.`,
    next: typed.build?.(image, version),
  };
}
