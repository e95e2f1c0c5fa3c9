import { isUtf8 } from 'node:buffer';
import { access } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { variable } from '@moult/aws/internal';
import { z } from 'zod';
import { BuildRefused } from '../build-refused.js';
import { readContents, type Contents } from './contents.js';
import { definitionSchema, type ImageDefinition } from './definition.js';
import { readLimited } from './read-limited.js';
import type { SourceVariant } from './source.js';
import { readLock, type SourceLock } from './source-lock.js';

/** The size limit of `image.ts`, which is generous for a hand-written file. */
const maxDefinitionBytes = 16 * 1024 * 1024;

/** A definition with everything it refers to, read and checked. */
export interface LoadedDefinition {
  readonly definition: ImageDefinition;
  readonly contents: Contents;
  /** The recorded checksums of files from their publishers (`sources.lock.json`). Omitted if no source has `release` or `archive`. */
  readonly lock?: SourceLock | undefined;
  /** The service version requested for this build. No fallback to another version is allowed. */
  readonly exactly?: string | undefined;
  /** The location that error messages cite for a script. Default: `image.ts`. */
  readonly origin?: string | undefined;
  /** How error messages cite the sources. Default: by their fields in `image.ts`. */
  readonly sourceKeys?: SourceKeys | undefined;
}

/** The user's keys from which a definition's sources were generated. */
export interface SourceKeys {
  /** Begins each message. */
  readonly origin: string;
  /** The key behind a field of a source, such as `release` or `variants[0].sha256`. Undefined if the user has not written one. */
  readonly nameKey: (field: string, variant?: SourceVariant) => string | undefined;
}

/** Modules that a definition may import without installing them, by specifier. */
export type ProvidedModules = Readonly<Record<string, () => Promise<object>>>;

/** Loads the `image` export of a folder's `image.ts` (or `image.js`). The given parameters override those of the definition. */
export async function loadDefinition(
  folder: string,
  parameters: Readonly<Record<string, string>> = {},
  modules: ProvidedModules = {},
): Promise<LoadedDefinition> {
  const file = await findDefinitionFile(resolve(folder));
  const module = await importFile(file, modules);
  if (!('image' in module))
    throw new BuildRefused('definition', `${file}: it exports nothing named "image".`);
  return checkDefinition(module.image, { file, folder: resolve(folder), parameters });
}

/** Validates a definition that is already in memory. `file` is its name in error messages. */
export async function checkDefinition(
  input: unknown,
  place: {
    readonly file: string;
    readonly folder: string;
    readonly parameters?: Readonly<Record<string, string>>;
    /** Files that are already in memory, by the path that the definition gives them. */
    readonly contents?: Contents;
  },
): Promise<LoadedDefinition> {
  const { file, folder, parameters = {} } = place;
  const parsed = definitionSchema.safeParse(input);
  if (!parsed.success) throw new BuildRefused('definition', `${file}: ${firstIssue(parsed.error)}`);
  const unknown = Object.keys(parameters).find((name) => !Object.hasOwn(parsed.data.parameters, name));
  if (unknown !== undefined) {
    const known = Object.keys(parsed.data.parameters).join(', ') || 'none';
    throw new BuildRefused('definition', `${file}: there is no parameter ${unknown}; it has: ${known}.`);
  }
  const definition = { ...parsed.data, parameters: { ...parsed.data.parameters, ...parameters } };
  const generated = Object.entries(definition.generated ?? {}).map(
    ([path, text]) => [path, Buffer.from(text)] as const,
  );
  const given = new Map([...generated, ...(place.contents ?? [])]);
  const contents = await readContents(definition, folder, file, given);
  const hasRelease = definition.sources.some(({ release, archive }) => (release ?? archive) !== undefined);
  return hasRelease ? { definition, contents, lock: await readLock(folder) } : { definition, contents };
}

function firstIssue(error: z.ZodError): string {
  const [issue] = error.issues;
  if (issue === undefined) return 'it is malformed.';
  const field = issue.path
    .map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`))
    .join('');
  return `${field.replace(/^\./, '') || 'image'}: ${issue.message}.`;
}

async function findDefinitionFile(folder: string): Promise<string> {
  for (const name of ['image.ts', 'image.js']) {
    const file = join(folder, name);
    const isThere = await access(file).then(
      () => true,
      (error: unknown) => {
        // Only a missing file is skipped. Any other error is reported, because the file may exist.
        if (isMissing(error)) return false;
        throw unreadable(file, error);
      },
    );
    if (isThere) return file;
  }
  throw new BuildRefused('definition', `${folder}: there is no image.ts in it.`);
}

async function importFile(file: string, modules: ProvidedModules): Promise<object> {
  const bytes = await readLimited(file, maxDefinitionBytes).catch((error: unknown) => {
    throw unreadable(file, error);
  });
  const url = pathToFileURL(file).href;
  try {
    // Node.js loads only files in UTF-8.
    if (isUtf8(bytes)) return (await import(url)) as object;
  } catch (error) {
    if (!needsCompilation(error)) throw unreadable(file, error);
  }
  return importCompiled(file, legacyHookDecode(bytes), modules).catch((error: unknown) => {
    throw unreadable(file, error);
  });
}

/**
 * Compiles the definition, because Node.js loads no TypeScript below `node_modules`. The definition imports this running image builder: loading a second copy
 * would take longer than the rest of an unchanged build, and the bundled `moult` package has no separate copy.
 */
async function importCompiled(file: string, source: string, modules: ProvidedModules): Promise<object> {
  const [{ createJiti }, imageBuilder] = await Promise.all([import('jiti'), import('../index.js')]);
  const cache = variable(process.env, 'XDG_CACHE_HOME') ?? join(homedir(), '.cache');
  // Moult supplies a module to the definition only if it is not installed: an installed package wins, as when Node.js loads the file
  // itself.
  const resolver = createJiti(file, { fsCache: false });
  const missing = Object.entries(modules).filter(
    ([name]) => resolver.esmResolve(name, { try: true }) === undefined,
  );
  const provided = await Promise.all(missing.map(async ([name, load]) => [name, await load()] as const));
  const compiler = createJiti(import.meta.url, {
    virtualModules: { ...Object.fromEntries(provided), '@moult/image-builder': imageBuilder },
    // Cache compiled files in the user's own directory, because other users could replace them in the shared temporary directory.
    fsCache: join(cache, 'moult', 'compiled'),
  });
  return (await compiler.evalModule(source, { filename: file, async: true })) as object;
}

function isMissing(error: unknown): boolean {
  return error instanceof Error && 'code' in error && ['ENOENT', 'ENOTDIR'].includes(String(error.code));
}

function needsCompilation(error: unknown): boolean {
  const codes = ['ERR_UNKNOWN_FILE_EXTENSION', 'ERR_MODULE_NOT_FOUND'];
  return error instanceof Error && 'code' in error && codes.includes(String(error.code));
}

function unreadable(file: string, cause: unknown): BuildRefused {
  const message = cause instanceof Error ? cause.message.split('\n')[0] : String(cause);
  return new BuildRefused('definition', `${file}: it cannot be read: ${message ?? ''}`, { cause });
}
