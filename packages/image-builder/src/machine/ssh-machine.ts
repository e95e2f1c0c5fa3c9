import { buffer } from 'node:stream/consumers';
import { quoted, upload, type SshSession, type UploadedFile } from '@moult/aws/internal';
import { pack } from 'tar-stream';
import { guarded } from './guard.js';
import type { Machine } from './machine.js';

/** How long an upload may make no progress (ms). Its last 2 MiB, one SSH window, count as a single step. */
const uploadMs = 300_000;

/** Larger files are uploaded individually, to avoid a second copy in memory. */
const packedBytes = 1024 * 1024;

/** sshd allows ten sessions per connection (MaxSessions), and recently closed ones still count. */
const uploadsAtOnce = 4;

/** Adapts an SSH session to the {@link Machine} interface. */
export function sshMachine(session: SshSession): Machine {
  return {
    name: session.target.name,
    run: async (script, { deadlineSeconds, signal, onOutput }) => {
      const guard = guarded(script, deadlineSeconds);
      let tail = '';
      const { ended } = await session.exec(`sudo -n sh -c ${quoted(guard.command)}`, {
        input: guard.input,
        deadlineMs: guard.clientSeconds * 1000,
        signal,
        onOutput: ({ text }) => {
          tail = (tail + text).slice(-16_384);
          onOutput?.(guard.shown(text));
        },
      });
      return guard.judge({ ended, tail });
    },
    place: async (files, { signal }) => {
      const options = { deadlineMs: uploadMs, signal };
      const alone = await uploadAsArchive(session, files, options);
      for (let at = 0; at < alone.length; at += uploadsAtOnce) {
        await Promise.all(alone.slice(at, at + uploadsAtOnce).map((file) => upload(session, file, options)));
      }
    },
  };
}

/**
 * Uploads small root-owned files as one archive, because each individual upload starts a login shell. Returns the files that remain. If
 * unpacking fails, that is all of them, since individual uploads report the file and the cause.
 */
async function uploadAsArchive(
  session: SshSession,
  files: readonly UploadedFile[],
  options: { readonly deadlineMs: number; readonly signal?: AbortSignal | undefined },
): Promise<readonly UploadedFile[]> {
  // tar-stream treats mode 0 as unset and would make such a file world-readable.
  const small = files.filter(
    ({ content, mode, owner = 'root:root' }) =>
      content.length <= packedBytes && owner === 'root:root' && mode !== 0,
  );
  if (small.length < 2) return files;
  const archive = pack();
  for (const { path, mode, content } of small)
    archive.entry({ name: path.replace(/^\/+/, ''), mode }, content);
  archive.finalize();
  const input = await buffer(archive);
  const { ended } = await session.exec('sudo -n tar -xpmf - -C /', { ...options, input });
  const isDone = ended.kind === 'exited' && ended.code === 0;
  return isDone ? files.filter((file) => !small.includes(file)) : files;
}
