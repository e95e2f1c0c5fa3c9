import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { hasStatus } from './engine.js';
import type { HostContext } from './host-context.js';
import { containerName } from './names.js';

/**
 * Runs a command in a container with `docker exec`, and does nothing if it is not running. Entering only its mount namespace from the host
 * would run the guest's binaries with the host's privileges.
 */
export async function execInside(host: HostContext, instanceId: string, command: string[]): Promise<void> {
  const container = host.engine.getContainer(containerName(host.cloudId, instanceId));
  try {
    const { exitCode, output } = await runInContainer(container, command);
    if (exitCode !== 0)
      throw new Error(`A command inside ${instanceId} failed (exit ${exitCode}): ${output}`);
  } catch (error) {
    // Docker returns 404 if the container does not exist, and 409 if it is not running.
    if (!hasStatus(error, 404) && !hasStatus(error, 409)) throw error;
  }
}

/** Runs a command with `docker exec`, and returns its exit code and the end of its output. Throws if the container is not running. */
export async function runInContainer(
  container: Docker.Container,
  command: string[],
): Promise<{ readonly exitCode: number | null; readonly output: string }> {
  const exec = await container.exec({ Cmd: command, AttachStdout: true, AttachStderr: true, Tty: true });
  const text = await readOutput(await exec.start({ Tty: true }));
  return { exitCode: (await exec.inspect()).ExitCode, output: text.trim() };
}

async function readOutput(output: Duplex): Promise<string> {
  let text = '';
  for await (const chunk of output) text = (text + String(chunk)).slice(-10_000);
  return text;
}
