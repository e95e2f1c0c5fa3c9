import { spawn } from 'node:child_process';
import { existsSync, openSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { findDebianCandidate, hasPackageLists, installDebianPackages, readPackageLists } from './debian.js';
import { queryEngine } from './host-support.mjs';
import { findOnPath } from './on-path.js';
import { canInstallDebianPackages, type Found, type Machine, type Probe } from './probe.js';

const name = 'Docker Engine';

/** Timeout for Docker to start. A cold start takes about 5 s; a minute allows for a slow disk. */
const startDeadlineMs = 60_000;

/** Finds a running Docker Engine. As root on Debian, offers to start or install one. */
export async function probeDocker(machine: Machine): Promise<Probe> {
  const chosen = machine.env['DOCKER_HOST'] ?? '';
  if (chosen !== '' && !chosen.startsWith('unix:///')) {
    const reason = `DOCKER_HOST is ${chosen}, and the local cloud needs an engine on this machine (a unix socket).`;
    return missing(reason, 'unset DOCKER_HOST');
  }
  const socket = chosen === '' ? machine.dockerSocket : chosen.slice('unix://'.length);
  const answer = await queryEngine(socket);
  if (answer.kind === 'engine') return found(answer.version, socket);
  if (chosen !== '')
    return missing(`DOCKER_HOST is ${chosen}, but no Docker Engine responds there.`, 'unset DOCKER_HOST');
  if (!canInstallDebianPackages(machine))
    return missing(
      'no Docker Engine is running.',
      'install and start Docker Engine (docs.docker.com/engine/install)',
    );
  const dockerd = await findOnPath(machine, 'dockerd');
  const what = dockerd === undefined ? "Debian's docker.io, started" : `${dockerd}, started`;
  return { kind: 'installable', name, what, install: () => start(machine, dockerd) };
}

async function start(machine: Machine, dockerd: string | undefined): Promise<Found> {
  if (dockerd === undefined) await installEngine(machine);
  const socket = machine.dockerSocket;
  // If systemd is running, start Docker through it, because installing the package may already have started that unit.
  if (existsSync('/run/systemd/system')) await execa('systemctl', ['start', 'docker']);
  else if ((await queryEngine(socket)).kind !== 'engine')
    return found(await spawnEngine(machine, socket), socket);
  return found(await waitForEngine(machine, socket, () => undefined), socket);
}

async function installEngine(machine: Machine): Promise<void> {
  if (!machine.offline && !(await hasPackageLists(machine))) await readPackageLists(machine);
  // From Debian 13 on the `docker` command is a package of its own.
  const command = (await findDebianCandidate(machine, 'docker-cli')) === undefined ? [] : ['docker-cli'];
  // Docker only recommends AppArmor's parser, but starts no container without it on a kernel that has AppArmor.
  const parser = existsSync('/sys/kernel/security/apparmor') ? ['apparmor'] : [];
  await installDebianPackages(machine, ['docker.io', ...command, ...parser]);
}

/** Starts dockerd as a detached process that outlives bootstrap, and returns its version. */
async function spawnEngine(machine: Machine, socket: string): Promise<string> {
  await mkdir(machine.stateDir, { recursive: true });
  const log = openSync(logFile(machine), 'a');
  const engine = spawn('dockerd', [], { detached: true, stdio: ['ignore', log, log] });
  let ended: string | undefined;
  engine.once('error', (error) => (ended = error.message));
  engine.once('exit', (code, signal) => (ended = `it ended with ${signal ?? `exit code ${String(code)}`}`));
  engine.unref();
  return waitForEngine(machine, socket, () => ended);
}

async function waitForEngine(
  machine: Machine,
  socket: string,
  ended: () => string | undefined,
): Promise<string> {
  const deadline = performance.now() + startDeadlineMs;
  while (performance.now() < deadline) {
    const answer = await queryEngine(socket);
    if (answer.kind === 'engine') return answer.version;
    const why = ended();
    if (why !== undefined) throw new Error(`dockerd did not start: ${why}; its log is ${logFile(machine)}`);
    await sleep(250);
  }
  throw new Error(
    `dockerd did not answer within ${String(startDeadlineMs / 1000)} s; its log is ${logFile(machine)}`,
  );
}

const logFile = (machine: Machine): string => join(machine.stateDir, 'dockerd.log');

function found(version: string, socket: string): Found {
  return { kind: 'found', name, detail: `${version} (${socket})` };
}

function missing(reason: string, next: string): Probe {
  return { kind: 'missing', name, reason, next };
}
