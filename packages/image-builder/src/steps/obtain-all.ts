import { BuildRefused } from '../build-refused.js';
import type { BuildLog } from '../build/log.js';
import type { BuildSettings } from '../build/settings.js';
import type { LoadedDefinition } from '../definition/load.js';
import { type SourceLock, writeLock } from '../definition/source-lock.js';
import type { Source } from '../definition/source.js';
import { matchesVersion } from '../sources/apt-archive.js';
import { originOf } from '../sources/describe.js';
import { obtain, type ObtainedSource, type ObtainOptions, usesPublisher } from '../sources/obtain.js';
import { removeDeadParts } from '../sources/part.js';

/**
 * Obtains all sources of a definition in order, after removing the partial downloads of killed builds. Each fallback is reported in a note,
 * and its errors go to the log only. New upstream files are added to the lock file.
 */
export async function obtainAll(
  { definition, lock, exactly, sourceKeys }: LoadedDefinition,
  settings: Pick<BuildSettings, 'cacheDir' | 'environment' | 'sourceKind' | 'signal' | 'fetcher' | 'watch'>,
  { tell, log }: { readonly tell?: (news: string) => void; readonly log?: Pick<BuildLog, 'write'> } = {},
): Promise<ObtainedSource[]> {
  const { cacheDir, environment, sourceKind: only, signal, fetcher } = settings;
  await removeDeadParts(cacheDir);
  const obtained: ObtainedSource[] = [];
  const indexes = new Map<string, Promise<string>>();
  const options = { indexes, cacheDir, environment, only, signal, fetcher, lock, exactly, sourceKeys, tell };
  for (const [index, source] of definition.sources.entries()) {
    if (source.follows !== undefined) {
      obtained.push(...(await obtainFollower(definition, source, obtained, options)));
      continue;
    }
    const one = await obtain(definition, index, options);
    for (const because of one.passedOver) log?.write(`source ${source.name}: ${because}\n`);
    const text = fallbackLine(source, one);
    if (text !== undefined) {
      log?.write(`${text}\n`);
      settings.watch({ kind: 'note', text, topic: 'fallback' });
    }
    obtained.push(one);
    // Obtain each dependency at the array index of the source that needs it, so that error messages point to where it is declared.
    for (const dependency of dependenciesOf(one)) {
      if (obtained.some(({ name }) => name === dependency.name)) continue;
      const sources = definition.sources.with(index, dependency);
      obtained.push({ ...(await obtain({ ...definition, sources }, index, options)), isCompanion: true });
    }
  }
  if (lock !== undefined) await lockNew(lock, { obtained, watch: settings.watch });
  return obtained;
}

/** Obtains a source from the same kind of origin as the one that it follows. Returns nothing if it has no such origin. */
async function obtainFollower(
  definition: LoadedDefinition['definition'],
  source: Source,
  obtained: readonly ObtainedSource[],
  options: ObtainOptions,
): Promise<readonly ObtainedSource[]> {
  const followed = obtained.find(({ name }) => name === source.follows);
  if (followed === undefined)
    throw new BuildRefused('definition', `The source "${source.name}" must follow an earlier source.`);
  const { kind: only, version: followedVersion } = followed.variant;
  if (!usesPublisher(source, only) && !source.variants.some(({ kind }) => kind === only)) return [];
  const index = definition.sources.indexOf(source);
  return [{ ...(await obtain(definition, index, { ...options, only, followedVersion })), isCompanion: true }];
}

function dependenciesOf({ variant }: ObtainedSource): readonly Source[] {
  const builds = variant.kind === 'conda' ? (variant.dependencies ?? []) : [];
  return builds.map((build) => ({ name: build.package, variants: [{ kind: 'conda', ...build }] }));
}

/** Describes a source's fallback in one line; undefined if the preferred download was used. */
function fallbackLine(
  { name, release, archive, variants }: Source,
  { variant, passedOver, unreachable = [] }: ObtainedSource,
): string | undefined {
  const isOtherThanRelease = release !== undefined && variant.version !== release.version;
  if (passedOver.length === 0 && !isOtherThanRelease) return undefined;
  const wanted = [release, archive, variants[0]].find((one) => one !== undefined)?.version;
  const instead = matchesVersion(variant.version, wanted) ? '' : ` instead of ${String(wanted)}`;
  const used = `${originOf(variant)}'s ${variant.version}`;
  if (unreachable.length === 0)
    return `${name}: using ${used}${passedOver.length === 0 ? '' : ' from the download cache'}${instead}`;
  const verb = unreachable.length === 1 ? 'is' : 'are';
  return `${name}: ${unreachable.join(' and ')} ${verb} unreachable, using ${used}${instead}`;
}

async function lockNew(
  lock: SourceLock,
  { obtained, watch }: { readonly obtained: readonly ObtainedSource[] } & Pick<BuildSettings, 'watch'>,
): Promise<void> {
  const added = Object.fromEntries(
    obtained.flatMap(({ variant, accordingTo, lockKey }) =>
      variant.kind === 'url' && accordingTo !== undefined
        ? [[lockKey ?? variant.url, { sha256: variant.sha256, accordingTo }]]
        : [],
    ),
  );
  const names = Object.keys(added);
  if (names.length === 0) return;
  const note = (text: string): void => watch({ kind: 'note', text });
  try {
    await writeLock(lock, added);
    note(`locked in ${lock.path}: ${names.join(', ')}; commit this file`);
  } catch (error) {
    // The lock file may be in a read-only installed package. Only report that: the image is unaffected, and the next build fetches the
    // publisher's checksums again.
    note(`not locked, because ${lock.path} cannot be written: ${(error as Error).message}`);
  }
}
