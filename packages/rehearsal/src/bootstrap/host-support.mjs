// Plain JavaScript without imports from npm, so that a host can be refused before the npm packages are installed.
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

/**
 * @typedef {object} Host
 * @property {string} platform
 * @property {string} arch
 * @property {string} dockerSocket Docker's socket, unless `DOCKER_HOST` overrides it.
 * @property {Readonly<Record<string, string | undefined>>} env
 *
 * @typedef {{ kind: 'engine', version: string, rootless: boolean } | { kind: 'unreachable' }} EngineResponse
 */

/** The socket of a rootful Docker Engine. */
export const defaultDockerSocket = '/var/run/docker.sock';

/** The next step on a host that cannot run a local cloud. */
export const otherWays =
  'rehearse in the GitHub workflow that moult init --ci github generates, or in an AWS account with moult rehearse --cloud aws (in a clone: npm run rehearse -- --cloud aws)';

/**
 * Says why a host cannot run a local cloud, whatever is installed on it. Undefined if it can. Needs no root.
 * @param {Host} host
 * @returns {Promise<string | undefined>}
 */
export async function explainUnsupportedHost({ platform, arch, dockerSocket, env }) {
  if (platform !== 'linux')
    return `the local cloud needs Linux on x86-64, and this is ${platform === 'darwin' ? 'macOS' : platform}.`;
  if (arch !== 'x64') return `the local cloud needs an x86-64 processor, and this one is ${arch}.`;
  const { DOCKER_HOST: chosen = '', XDG_RUNTIME_DIR: runtime = '' } = env;
  if (chosen !== '' && !chosen.startsWith('unix:///')) return undefined;
  // A Docker context may select a rootless engine without DOCKER_HOST. That matters only if the host has no rootful engine.
  const usual = runtime === '' || existsSync(dockerSocket) ? dockerSocket : join(runtime, 'docker.sock');
  const socket = chosen === '' ? usual : chosen.slice('unix://'.length);
  const engine = await queryEngine(socket);
  if (engine.kind !== 'engine' || !engine.rootless) return undefined;
  return `the local cloud needs a rootful Docker Engine for loop devices and routes, and the one at ${socket} is rootless.`;
}

/**
 * Queries the engine's socket, because a `docker` command on the PATH does not prove that an engine runs.
 * @param {string} socketPath
 * @returns {Promise<EngineResponse>}
 */
export async function queryEngine(socketPath) {
  /** @type {Promise<unknown>} */
  const info = new Promise((resolve, reject) => {
    const options = { socketPath, path: '/info', signal: AbortSignal.timeout(5000) };
    get(options, (response) => resolve(json(response))).on('error', reject);
  });
  return parseInfo(await info.catch(() => null));
}

/**
 * @param {unknown} info
 * @returns {EngineResponse}
 */
function parseInfo(info) {
  if (typeof info !== 'object' || info === null || !('ServerVersion' in info)) return { kind: 'unreachable' };
  const options = 'SecurityOptions' in info ? JSON.stringify(info.SecurityOptions) : '';
  return { kind: 'engine', version: String(info.ServerVersion), rootless: options.includes('rootless') };
}
