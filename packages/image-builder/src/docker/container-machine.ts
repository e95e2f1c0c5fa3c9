import { quoted, type UploadedFile, UploadFailed } from '@moult/aws/internal';
import { guarded } from '../machine/guard.js';
import { describeEnd, succeeded, type Machine } from '../machine/machine.js';
import { runDocker } from './docker.js';

/** Adapts a running container to the {@link Machine} interface. Commands run as root, and there is no init system. */
export function containerMachine(id: string): Machine {
  return {
    name: `container ${id.slice(0, 12)}`,
    run: async (script, { deadlineSeconds, signal, onOutput }) => {
      const guard = guarded(script, deadlineSeconds);
      const outcome = await runDocker(['exec', '-i', id, 'sh', '-c', guard.command], {
        input: guard.input,
        deadlineSeconds: guard.clientSeconds,
        signal,
        onOutput: (text) => onOutput?.(guard.shown(text)),
      });
      return guard.judge(outcome);
    },
    place: async (files, { signal }) => {
      for (const file of files) await place(id, file, signal);
    },
  };
}

async function place(
  id: string,
  { path, content, mode, owner = 'root:root' }: UploadedFile,
  signal?: AbortSignal,
): Promise<void> {
  const file = quoted(path);
  const script = `set -eu; mkdir -p "$(dirname ${file})"; cat >${file}; chown ${quoted(owner)} ${file}; chmod ${mode.toString(8)} ${file}`;
  const outcome = await runDocker(['exec', '-i', id, 'sh', '-c', script], {
    deadlineSeconds: 300,
    signal,
    input: content,
  });
  if (succeeded(outcome)) return;
  const why = `it ${describeEnd(outcome.ended)}: ${outcome.tail.trim()}`;
  throw new UploadFailed(path, `${path} could not be placed: ${why}`);
}
