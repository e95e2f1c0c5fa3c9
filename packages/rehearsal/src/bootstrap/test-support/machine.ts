import type { Machine } from '../probe.js';

/** A fake host: root on Debian, offline, with an empty PATH, unless `changes` overrides that. */
export function machine(changes: Partial<Machine> = {}): Machine {
  return {
    isRoot: true,
    distributions: ['debian'],
    platform: 'linux',
    arch: 'x64',
    stateDir: '/nowhere',
    systemRoot: '/nowhere',
    dockerSocket: '/nowhere/docker.sock',
    packageLists: '/nowhere/lists',
    fetch: () => Promise.reject(new Error('fetch failed')),
    offline: true,
    now: Date.UTC(2026, 0, 2),
    env: {},
    ...changes,
  };
}
