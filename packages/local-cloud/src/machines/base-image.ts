import { PassThrough } from 'node:stream';
import { pack } from 'tar-stream';
import { baseTag, recipeOf, suiteNumber, unfinishedTag, type Base } from './base-recipe.js';
import { flatten } from './flatten.js';
import { ignoreAbsence, type Engine } from './engine.js';
import { label } from './names.js';
import { readHostAptFiles } from './host-apt.js';
import { provideRootFilesystem, type RootFilesystem } from './root-filesystem.js';
import type { GuestFile } from '../guest/guest-files.js';

/** The Docker label that records a base image's origin, so that later clouds can report it. */
const fromLabel = `${label.base}.from`;

/** A base image that has been built on this host: its Docker tag and description. */
export interface MadeBase {
  readonly tag: string;
  readonly description: string;
}

/** A request for a base image, with the requesting cloud and its progress callback. */
export interface WantedBase extends Base {
  readonly cloudId: string;
  readonly tell: (phase: string) => void;
  readonly signal: AbortSignal | undefined;
}

/** Returns a Debian base image, building it unless an earlier cloud built it from the same recipe. */
export async function ensureBaseImage(engine: Engine, wanted: WantedBase): Promise<MadeBase> {
  const { cloudId, suite, signal } = wanted;
  const tag = baseTag(wanted);
  const present = await ignoreAbsence(engine.getImage(tag).inspect());
  if (present)
    return { tag, description: describe(wanted, present.Config.Labels[fromLabel] ?? 'an earlier cloud') };
  const unfinished = unfinishedTag(cloudId, wanted);
  const tell = (phase: string): void =>
    wanted.tell(`building the Debian ${suiteNumber[suite]} base image: ${phase}`);
  try {
    const root = await provideRootFilesystem(engine, { ...wanted, tag: unfinished, tell, signal });
    tell('finishing it in a container');
    await finishRootFilesystem(engine, { cloudId, tag, root, base: wanted });
    return { tag, description: describe(wanted, root.from) };
  } finally {
    await ignoreAbsence(engine.getImage(unfinished).remove() as Promise<unknown>);
  }
}

function describe({ suite, kind }: Base, from: string): string {
  const has = { plain: 'systemd and sshd', ami: "the services of Debian's AMIs" }[kind];
  return `Debian ${suiteNumber[suite]} (${suite}) with ${has}, from ${from}`;
}

/** Runs the final setup script in a container of the root file system, and flattens the result into the base image. */
async function finishRootFilesystem(
  engine: Engine,
  wanted: {
    readonly cloudId: string;
    readonly tag: string;
    readonly root: RootFilesystem;
    readonly base: Base;
  },
): Promise<void> {
  const { cloudId, tag, root, base } = wanted;
  const { files, finish } = recipeOf(base);
  const container = await engine.createContainer({
    Image: root.image,
    Cmd: ['/bin/sh', '-c', root.prepare + finish],
    Tty: true,
    Labels: { [label.cloud]: cloudId },
  });
  try {
    await container.putArchive(archiveOf([...files, ...(await readHostAptFiles())]), { path: '/' });
    await container.start();
    const { StatusCode } = (await container.wait()) as { StatusCode: number };
    if (StatusCode !== 0) {
      const log = (await container.logs({ stdout: true, stderr: true, tail: 20 })).toString();
      throw new Error(`The base image could not be finished (exit ${StatusCode}): ${log}`);
    }
    // Stop if another cloud has built the same base image meanwhile, because reusing its tag would leave that image dangling.
    if (await ignoreAbsence(engine.getImage(tag).inspect())) return;
    await flatten(engine, container, tag, { [label.base]: 'finished', [fromLabel]: root.from });
  } finally {
    await container.remove({ force: true, v: true });
  }
}

/** Packs files into a root-owned tar stream, for Docker to extract at `/` in a container. */
function archiveOf(files: readonly GuestFile[]): NodeJS.ReadableStream {
  const archive = pack();
  for (const { path, content, mode } of files) archive.entry({ name: path.slice(1), mode }, content);
  archive.finalize();
  return archive.pipe(new PassThrough());
}
