import { recipeOf, registryImages, type Suite } from './base-recipe.js';
import { bootstrap, canBootstrap, type WantedRoot } from './bootstrap.js';
import { droppedSuiteError, listArchiveSources } from './debian-archive.js';
import { ignoreAbsence, type Engine } from './engine.js';
import { drainProgress } from './engine-progress.js';

/** A Docker image with a Debian root file system that is not yet set up as a base image, and a description of its origin. */
export interface RootFilesystem {
  readonly image: string;
  readonly from: string;
  /** A script that must still run in the image to install the base packages. */
  readonly prepare: string;
}

/** The time limit for pulling about 30 MB, or for finding that no registry is reachable. */
const pullTimeoutMs = 60_000;

/**
 * Provides a Debian root file system with mmdebstrap if it is installed, or else from a registry image. Nothing is installed on the host;
 * if neither is available, the error names the packages to install.
 */
export async function provideRootFilesystem(engine: Engine, wanted: WantedRoot): Promise<RootFilesystem> {
  const { tag, suite, tell } = wanted;
  if (await canBootstrap()) {
    await bootstrap(engine, wanted);
    return { image: tag, from: `Debian ${suite} by mmdebstrap`, prepare: '' };
  }
  tell('looking for a registry image');
  const image = await findRegistryImage(engine, suite);
  if (image !== undefined)
    return { image, from: image, prepare: createInstallScript(suite, recipeOf(wanted).packages) };
  throw noRootFilesystem(suite);
}

function noRootFilesystem(suite: Suite): Error {
  return new Error(
    'Cannot build a base image: mmdebstrap is not installed, and none of ' +
      `${registryImages(suite).join(', ')} is present or can be pulled. ` +
      'Run: apt-get install mmdebstrap debian-archive-keyring gpg',
  );
}

/** Returns a script that installs packages in a registry image, from Debian's archive if the mirrors have dropped an old suite. */
export function createInstallScript(suite: Suite, packages: readonly string[]): string {
  const archiveSources = listArchiveSources(suite, process.env);
  const retryFromArchive = `echo "$output" | grep -qE '${droppedSuiteError}' || exit 1
  cat >/etc/apt/sources.list <<'SOURCES'
${archiveSources.join('\n')}
SOURCES
  install_packages || exit 1`;
  return `export DEBIAN_FRONTEND=noninteractive
install_packages() {
  apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')}
}
if ! output=$(install_packages 2>&1); then
  echo "$output"
  ${archiveSources.length === 0 ? 'exit 1' : retryFromArchive}
fi
apt-get clean
`;
}

async function findRegistryImage(engine: Engine, suite: Suite): Promise<string | undefined> {
  for (const name of registryImages(suite)) {
    if (await ignoreAbsence(engine.getImage(name).inspect())) return name;
  }
  const [name] = registryImages(suite);
  if (name === undefined) return undefined;
  const pulling = engine.pull(name, { abortSignal: AbortSignal.timeout(pullTimeoutMs) });
  const pulled = await pulling.then(drainProgress).then(
    () => true,
    () => false,
  );
  return pulled ? name : undefined;
}
