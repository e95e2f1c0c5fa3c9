import { readFile } from 'node:fs/promises';
import { cleanValue } from '@moult/service/internal';
import { defaultDockerSocket } from './host-support.mjs';
import type { Machine } from './probe.js';

/** Reads the properties of this host that decide what can be installed. */
export async function readMachine(stateDir: string): Promise<Machine> {
  return {
    isRoot: process.getuid?.() === 0,
    distributions: parseDistributions(await readFile('/etc/os-release', 'utf8').catch(() => '')),
    platform: process.platform,
    arch: process.arch,
    stateDir,
    systemRoot: '/',
    dockerSocket: defaultDockerSocket,
    packageLists: '/var/lib/apt/lists',
    fetch: async (url, timeoutMs) => (await import('./fetch.js')).fetchWithin(url, timeoutMs),
    offline: cleanValue(process.env['MOULT_OFFLINE'] ?? '') === '1',
    now: Date.now(),
    env: process.env,
  };
}

/** `ID` and `ID_LIKE` of an os-release file, see os-release(5). */
export function parseDistributions(osRelease: string): string[] {
  return [...osRelease.matchAll(/^ID(?:_LIKE)?="?([^"\n]*)"?$/gm)].flatMap(([, ids]) =>
    (ids ?? '').toLowerCase().split(/\s+/).filter(Boolean),
  );
}
