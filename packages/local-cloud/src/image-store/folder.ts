import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../error-message.js';
import { processLives } from '../process-lives.js';
import { parseEntry, type Entry } from './entry.js';

/** An image store entry that cannot be used, with the reason. */
export interface DamagedImage {
  readonly imageId: string;
  readonly reason: string;
}

/** The contents of an image store's folder. */
export interface FolderContent {
  /** The valid entries, oldest first. */
  readonly entries: readonly Entry[];
  readonly damaged: readonly DamagedImage[];
}

const entryFile = 'entry.json';
const finished = /^ami-[0-9a-f]{17}$/;
const unfinished = /^\.(ami-[0-9a-f]{17})\.(\d+)$/;

/** Returns the temporary directory of an entry. Its process id shows whether the writer is still alive. */
function workDirectory(folder: string, imageId: string): string {
  return join(folder, `.${imageId}.${process.pid}`);
}

/** Returns the path of a data volume's snapshot file in an entry's directory. */
export function snapshotFile(directory: string, snapshotId: string): string {
  return join(directory, snapshotId);
}

/** The directory of a finished entry. */
export function entryDirectory(folder: string, imageId: string): string {
  return join(folder, imageId);
}

/** Reads every entry and reports unreadable ones as damaged. A missing folder counts as empty. */
export async function readFolder(folder: string): Promise<FolderContent> {
  const names = (await readdir(folder).catch(absent)).filter((name) => finished.test(name));
  const entries: Entry[] = [];
  const damaged: DamagedImage[] = [];
  for (const imageId of names) {
    try {
      entries.push(await readEntry(folder, imageId));
    } catch (cause) {
      damaged.push({ imageId, reason: errorMessage(cause) });
    }
  }
  return { entries: entries.sort((a, b) => a.image.createdAt - b.image.createdAt), damaged };
}

async function readEntry(folder: string, imageId: string): Promise<Entry> {
  const text = await readFile(join(entryDirectory(folder, imageId), entryFile), 'utf8').catch(
    (cause: unknown) => {
      const because = errorMessage(cause);
      throw new Error(`entry.json cannot be read: ${because}.`, { cause });
    },
  );
  const entry = parseEntry(text);
  if (entry.image.id !== imageId) throw new Error(`entry.json describes another image, ${entry.image.id}.`);
  return entry;
}

/** Creates an entry's temporary directory, and the store's folder if needed, accessible only to this user. */
export async function beginEntry(folder: string, imageId: string): Promise<string> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const directory = workDirectory(folder, imageId);
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { mode: 0o700 });
  return directory;
}

/** Publishes an entry atomically by renaming its temporary directory. */
export async function finishEntry(folder: string, entry: Entry): Promise<void> {
  const directory = workDirectory(folder, entry.image.id);
  await writeFile(join(directory, entryFile), text(entry), { mode: 0o600, flush: true });
  await rename(directory, entryDirectory(folder, entry.image.id));
}

/** Replaces an image's entry atomically. Returns false if another cloud has removed it in the meantime. */
export async function rewriteEntry(folder: string, entry: Entry): Promise<boolean> {
  const directory = entryDirectory(folder, entry.image.id);
  const partial = join(directory, `.${entryFile}.${process.pid}`);
  try {
    await writeFile(partial, text(entry), { mode: 0o600, flush: true });
    await rename(partial, join(directory, entryFile));
    return true;
  } catch (cause) {
    if (isAbsence(cause)) return false;
    throw cause;
  }
}

/** Removes an entry atomically by renaming its directory before deleting it. */
export async function removeEntry(folder: string, imageId: string): Promise<void> {
  const doomed = workDirectory(folder, imageId);
  await rm(doomed, { recursive: true, force: true });
  await rename(entryDirectory(folder, imageId), doomed).catch(absent);
  await rm(doomed, { recursive: true, force: true });
}

/** Lists the partly written entries of processes that have exited. */
export async function listAbandonedEntries(
  folder: string,
): Promise<{ imageId: string; directory: string }[]> {
  const names = await readdir(folder).catch(absent);
  return names.flatMap((name) => {
    const [, imageId = '', pid = ''] = unfinished.exec(name) ?? [];
    return imageId === '' || processLives(Number(pid)) ? [] : [{ imageId, directory: join(folder, name) }];
  });
}

function text(entry: Entry): string {
  return `${JSON.stringify(entry, undefined, 2)}\n`;
}

function absent(cause: unknown): string[] {
  if (isAbsence(cause)) return [];
  throw cause;
}

function isAbsence(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
}
