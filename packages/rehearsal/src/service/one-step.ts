import type { ClusterRelease } from '@moult/cli';
import { type BuildResult, type LoadedDefinition, withServiceVersion } from '@moult/image-builder/internal';

/** Whether this image's service version depends on that of the starting image. */
export function followsAnother({ definition }: LoadedDefinition): boolean {
  return definition.sources.some(({ release }) => release !== undefined);
}

/** The target image's definition. If the service cannot upgrade to its version in one step, the image keeps the starting version instead. */
export function limitToOneStep(
  newer: LoadedDefinition,
  older: Pick<BuildResult, 'sources'>,
  { service }: Pick<ClusterRelease, 'service'>,
): LoadedDefinition {
  const from = older.sources.find(({ name }) => name === service.name)?.version;
  const to = newer.definition.sources.find(({ name }) => name === service.name)?.release?.version;
  if (from === undefined || to === undefined) return newer;
  const rules = service.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, to);
  return rules.versionPath(from, to, []).kind === 'allowed' ? newer : withServiceVersion(newer, from);
}
