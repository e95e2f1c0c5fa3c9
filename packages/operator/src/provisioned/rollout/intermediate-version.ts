import type { Refusal } from '@moult/rolling-upgrade/internal';
import type { NextStep } from '@moult/service/internal';
import type { CommandHints } from '../../messages/command-hints.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';

/** Advice for an unsupported version step: a sentence and the first command to run. */
export interface IntermediateVersion {
  readonly sentence: string;
  readonly next: NextStep | undefined;
}

/**
 * Advises which intermediate service version to build, if an unsupported version jump is the only blocker; null if none helps. If the
 * release changes too, it advises doing that first at the current version, which can be rolled back.
 */
export function adviseIntermediateVersion(
  { release, hints }: { readonly release: DesiredDeployment; readonly hints: CommandHints },
  refusals: readonly Refusal[],
  current: string,
): IntermediateVersion | null {
  // A defined cluster cannot change release and version separately, because its release name changes with every version.
  const changesRelease = release.source !== 'definition' && current !== release.name;
  const versions = refusals.flatMap((refusal) =>
    refusal.kind === 'version-path' && refusal.next !== undefined
      ? [changesRelease ? refusal.from : refusal.next]
      : [],
  );
  // Advises the newest of the versions, because if the nodes differ, any other would downgrade a node.
  const version = versions.sort((one, other) => one.localeCompare(other, 'en', { numeric: true })).at(-1);
  if (version === undefined || versions.length < refusals.length) return null;
  if (release.source === 'definition')
    return {
      sentence: `Set service.version to ${version} first, then build, rehearse and apply that.`,
      next: hints.other('build'),
    };
  const { image, service } = release;
  const why = changesRelease
    ? `First upgrade from ${current} to ${release.name} at the current version, which can be rolled back, and change the version afterwards. `
    : '';
  return {
    sentence: `${why}Build the image ${image.name} ${image.version} with ${service.name} ${version}, then run this command again.`,
    next: hints.build?.(image, version),
  };
}
