import { mkdtempDisposableSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ignoreFolder } from '@moult/aws/internal';

/** Files that exist as long as a command runs. */
export interface SecretFiles extends AsyncDisposable {
  readonly folder: string;
}

/**
 * Writes secrets, by name, to a new folder that only its owner can open. The folder is removed on disposal or on process exit, for example after an
 * uncaught error.
 */
export async function writeSecretFiles(
  textsIn: (folder: string) => Readonly<Record<string, string>>,
): Promise<SecretFiles> {
  // mkdtemp(3) creates the folder with mode 0700, so only its owner can open it.
  const created = mkdtempDisposableSync(join(tmpdir(), 'moult-connect-'));
  const [folder, remove] = [created.path, (): void => created.remove()];
  await using cleanUp = new AsyncDisposableStack();
  process.once('exit', remove);
  cleanUp.defer(() => void process.off('exit', remove));
  cleanUp.defer(remove);
  // TMPDIR may be inside a repository.
  ignoreFolder(folder);
  for (const [name, text] of Object.entries(textsIn(folder)))
    await writeFile(join(folder, name), text, { mode: 0o600, flag: 'wx' });
  return Object.assign(cleanUp.move(), { folder });
}
