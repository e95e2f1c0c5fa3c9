import { randomUUID } from 'node:crypto';
import { ownerState, ownerText, parseOwner, poll, thisProcess } from '@moult/aws/internal';
import { BuildRefused } from '../build-refused.js';
import type { Watch } from '../build/events.js';
import { lastLine } from '../machine/last-line.js';
import { succeeded } from '../machine/machine.js';
import { runDocker } from './docker.js';

/** The label that records a container's build process, so that a later build can remove it once that process is dead. */
const ownerLabel = 'moult.build-owner';

/** How long the Docker daemon may still create a container after its client was killed (ms). */
const lateContainerMs = 2_000;

/** A build container, which is removed on disposal. */
export interface BuildContainer extends AsyncDisposable {
  readonly id: string;
}

/**
 * Starts a build container. Temporary build files are on tmpfs, so an export does not contain them. The name is chosen in advance, because
 * an interrupt may kill the client before it prints the container id.
 */
export async function startContainer(
  base: string,
  { build, signal }: { readonly build: string; readonly signal?: AbortSignal | undefined },
): Promise<BuildContainer> {
  const name = `moult-build-${build}-${process.pid}-${randomUUID().slice(0, 8)}`;
  const marks = ['--name', name, '--label', `${ownerLabel}=${ownerText(thisProcess())}`];
  const means = ['--init', '--tmpfs', '/run', '--tmpfs', '/tmp:exec,mode=1777'];
  try {
    const outcome = await runDocker(
      ['run', '--detach', ...marks, ...means, '--entrypoint', 'sleep', base, 'infinity'],
      { deadlineSeconds: 120, signal },
    );
    if (!succeeded(outcome)) {
      throw new BuildRefused('base', `Cannot start a container from ${base}: ${lastLine(outcome.tail)}`);
    }
    return { id: outcome.stdout.trim(), [Symbol.asyncDispose]: () => remove(name).then(() => undefined) };
  } catch (error) {
    await removeLateContainer(name);
    throw error;
  }
}

/** Removes the containers of dead builds on this host and reports each one. */
export async function removeDeadContainers(watch: Watch): Promise<void> {
  const format = `{{.ID}} {{.Label "${ownerLabel}"}}`;
  const filter = ['--all', '--no-trunc', '--filter', `label=${ownerLabel}`];
  const listed = await runDocker(['ps', ...filter, '--format', format], { deadlineSeconds: 60 });
  if (!succeeded(listed)) {
    throw new BuildRefused('base', `Cannot list Docker containers: ${lastLine(listed.tail)}`);
  }
  for (const line of listed.stdout.split('\n')) {
    const [id = '', text = ''] = line.trim().split(' ');
    const owner = parseOwner(text);
    if (owner === undefined || ownerState(owner) !== 'dead') continue;
    await remove(id);
    watch({ kind: 'note', text: `removed container ${id.slice(0, 12)}, left over from an earlier build` });
  }
}

/** Removes a container and returns whether it existed. */
async function remove(id: string): Promise<boolean> {
  const { stdout } = await runDocker(['rm', '--force', '--volumes', id], { deadlineSeconds: 60 });
  return stdout.trim() === id;
}

/**
 * Waits briefly for a container that the daemon may still be creating, and removes it. If it appears later, the next build finds it by its
 * label.
 */
async function removeLateContainer(name: string): Promise<void> {
  await poll(
    async () =>
      (await remove(name))
        ? { kind: 'done', value: undefined }
        : { kind: 'not-yet', because: 'it is not there' },
    { what: `the container ${name}`, everyMs: 200, deadlineMs: lateContainerMs },
  ).catch(() => undefined);
}
