import type Docker from 'dockerode';
import { ignoreAbsence } from './engine.js';

/** Returns an instance's console output with Unix line endings, or '' if its container has been removed. */
export async function readConsole(container: Docker.Container): Promise<string> {
  const log = await ignoreAbsence(container.logs({ stdout: true, stderr: true, follow: false }));
  return (log?.toString('utf8') ?? '').replaceAll('\r\n', '\n');
}
