import { ignoreAbsence, openEngine, type Engine } from './engine.js';

/** The Docker repository for stored images that outlive their cloud. Cleanup ignores it. */
const keptRepository = 'local-cloud-kept';

/** The content digest and size of a stored image. */
export interface KeptContent {
  /** The digest of the image's single layer. Images with identical files share that layer on disk. */
  readonly content: string;
  readonly bytes: number;
}

/** Returns the Docker tag of a stored image. */
export function keptTag(name: string): string {
  return `${keptRepository}:${name}`;
}

/** Retains a Docker image by adding a tag in the repository of stored images. */
export async function keepImage(engine: Engine, tag: string, name: string): Promise<KeptContent> {
  await engine.getImage(tag).tag({ repo: keptRepository, tag: name });
  const kept = await findKeptImage(name, engine);
  if (kept === undefined) throw new Error(`The container engine did not keep ${tag}.`);
  return kept;
}

/** Looks up a stored image by name; undefined if it does not exist. */
export async function findKeptImage(
  name: string,
  engine: Engine = openEngine(),
): Promise<KeptContent | undefined> {
  const found = await ignoreAbsence(engine.getImage(keptTag(name)).inspect());
  return found && { content: (found.RootFS.Layers ?? []).join('+'), bytes: found.Size };
}

/** Removes a stored image's tag. Its layers are deleted once no other tag or container uses them. */
export async function forgetImage(name: string, engine: Engine = openEngine()): Promise<void> {
  await ignoreAbsence(engine.getImage(keptTag(name)).remove({ force: true }));
}
