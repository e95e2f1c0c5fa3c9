import type { SshSession, UploadedFile } from './session.js';

/** The size limit of an upload. An image should download larger files as sources with a checksum. */
export const uploadLimitBytes: number = 512 * 1024 * 1024;

/** A failed upload, with the file's path and the host's error. */
export class UploadFailed extends Error {
  override readonly name = 'UploadFailed';
  readonly path: string;
  constructor(path: string, message: string) {
    super(message);
    this.path = path;
  }
}

/**
 * Uploads a file as root through `sudo`, with its mode and owner. The content goes through standard input, never an argument. It is written
 * to a private temporary file and then renamed, so a partial file is never visible.
 */
export async function upload(
  session: SshSession,
  file: UploadedFile,
  options: { readonly deadlineMs: number; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  if (!file.path.startsWith('/'))
    throw new UploadFailed(file.path, `${file.path}: the path must be absolute.`);
  if (file.content.length > uploadLimitBytes) {
    throw new UploadFailed(file.path, `${file.path}: ${file.content.length} bytes exceed the upload limit.`);
  }
  const [path, owner] = [quoted(file.path), quoted(file.owner ?? 'root:root')];
  const script = [
    'set -eu',
    `mkdir -p "$(dirname ${path})"`,
    `part=$(mktemp ${path}.XXXXXX)`,
    `trap 'rm -f "$part"' EXIT`,
    'cat >"$part"',
    `chown ${owner} "$part"`,
    `chmod ${file.mode.toString(8)} "$part"`,
    `mv -f "$part" ${path}`,
  ].join('\n');
  const outcome = await session.exec(`sudo -n sh -c ${quoted(script)}`, { ...options, input: file.content });
  if (outcome.ended.kind === 'exited' && outcome.ended.code === 0) return;
  const said = outcome.stderr.trim() || outcome.ended.kind;
  throw new UploadFailed(file.path, `${file.path} could not be uploaded to ${session.target.name}: ${said}`);
}

/** Quotes a word for a POSIX shell. */
export function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
