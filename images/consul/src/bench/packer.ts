import { execFile } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { BuildResult, LoadedDefinition } from '@moult/image-builder/internal';
import {
  fileName,
  type PackerPlace,
  packerTemplate,
  placingScript,
  sourceName,
  uploaded,
} from './packer-template.js';

const run = promisify(execFile);

/** The timeout of a Packer build (ms). With its default polling, a build takes over a minute on an idle host. */
const buildMs = 900_000;

/** Throws an error with installation instructions if Packer is not installed. */
export async function requirePacker(): Promise<void> {
  await run('packer', ['version'], { env: { ...process.env, CHECKPOINT_DISABLE: '1' } }).catch(
    (cause: unknown) => {
      throw new Error(
        'This benchmark compares with Packer, which is not installed. Run: sudo apt-get install packer',
        { cause },
      );
    },
  );
}

/** A temporary folder with a Packer template for the image that Moult has built. */
export interface PackerFolder extends AsyncDisposable {
  /** Builds the image and returns the duration in seconds. `pollSeconds` overrides Packer's 15 s interval for polling EC2. */
  build(pollSeconds?: number): Promise<number>;
}

/** Writes the template and the files that it uploads. `cacheDir` holds the downloaded sources, named by checksum. */
export async function writePackerFolder(
  { definition, contents }: LoadedDefinition,
  { sources, base }: Pick<BuildResult, 'sources' | 'base'>,
  given: {
    readonly place: Omit<PackerPlace, 'baseId'>;
    readonly environment: NodeJS.ProcessEnv;
    readonly cacheDir: string;
  },
): Promise<PackerFolder> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-packer-'));
  await mkdir(join(folder, uploaded.here));
  const contentOf = (name: string): Buffer => contents.get(name) ?? Buffer.alloc(0);
  for (const [index, { from }] of definition.files.entries())
    await writeFile(join(folder, uploaded.here, fileName(index)), contentOf(from));
  for (const { name, sha256 } of sources)
    await copyFile(join(given.cacheDir, sha256), join(folder, uploaded.here, sourceName(name)));
  const scripts = (name: string): string => name.split('/').at(-1) ?? name;
  for (const { script } of definition.provision)
    await writeFile(join(folder, scripts(script)), contentOf(script));
  await writeFile(join(folder, 'place.sh'), placingScript(definition));
  await copyFile(join(import.meta.dirname, 'clean.sh'), join(folder, 'clean.sh'));
  const place = { ...given.place, baseId: base.imageId };
  const template = packerTemplate(definition, sources, { place, scripts });
  await writeFile(join(folder, 'template.json'), JSON.stringify(template, undefined, 2));
  return {
    build: async (pollSeconds) => {
      const env: NodeJS.ProcessEnv = {
        ...given.environment,
        HOME: folder,
        // Disables Packer's online check for a newer version.
        CHECKPOINT_DISABLE: '1',
        ...(pollSeconds === undefined
          ? {}
          : { AWS_POLL_DELAY_SECONDS: String(pollSeconds), AWS_MAX_ATTEMPTS: '600' }),
      };
      const began = performance.now();
      await run('packer', ['build', '-color=false', 'template.json'], {
        cwd: folder,
        env,
        timeout: buildMs,
      }).catch((error: unknown) => {
        // Packer prints its errors to standard output.
        const said = (error as { readonly stdout?: string }).stdout ?? '';
        throw new Error(`Packer could not build the image:\n${said}`, { cause: error });
      });
      return (performance.now() - began) / 1000;
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}
