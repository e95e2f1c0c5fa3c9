import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { hostKeyTypes } from '../guest/init-script.js';
import { baseTag } from '../machines/base-recipe.js';
import { waitForSshBanner } from './measure.js';

const run = promisify(execFile);

/** The dependencies of the baseline measurement; `now` returns milliseconds. */
export interface FloorTools {
  readonly docker: (...args: string[]) => Promise<string>;
  readonly banner: (host: string) => Promise<void>;
  readonly now: () => number;
}

const realTools: FloorTools = {
  docker: async (...args) => (await run('docker', args, { timeout: 60_000 })).stdout.trim(),
  banner: waitForSshBanner,
  now: () => performance.now(),
};

/**
 * Measures the baseline launch time in milliseconds: from `docker run` of the same image with systemd to the SSH banner. For a fair
 * comparison it generates the same host key types (no slow RSA key), disables the units that need the metadata service, and excludes
 * removing the container.
 */
export async function measureDockerFloor({ docker, banner, now }: FloorTools = realTools): Promise<number> {
  const boot =
    'cd /etc/systemd/system && for u in init user-data; do ln -sf /dev/null local-cloud-$u.service; done;' +
    'rm -f /etc/ssh/ssh_host_*;' +
    hostKeyTypes.map((type) => `ssh-keygen -q -t ${type} -N '' -f /etc/ssh/ssh_host_${type}_key;`).join('') +
    'exec /lib/systemd/systemd';
  const flags = ['--cap-add', 'SYS_ADMIN', '--cap-add', 'NET_ADMIN', '--security-opt', 'seccomp=unconfined'];
  const mounts = ['--cgroupns', 'private', '--tmpfs', '/run', '--tmpfs', '/run/lock', '--tmpfs', '/tmp'];
  const started = now();
  const id = await docker(
    'run',
    '-d',
    ...flags,
    ...mounts,
    '-e',
    'container=docker',
    baseTag({ suite: 'bookworm', kind: 'plain' }),
    '/bin/sh',
    '-c',
    boot,
  );
  try {
    await banner(await docker('inspect', '-f', '{{.NetworkSettings.IPAddress}}', id));
    return now() - started;
  } finally {
    await docker('rm', '-f', id);
  }
}
