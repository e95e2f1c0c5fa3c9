import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { execa } from 'execa';
import { cleanValue } from '@moult/service/internal';
import { CannotBuild } from './cannot-build.js';
import { runDocker, inspectImage } from './docker.js';

const suite = 'trixie';

/** Debian's public image, which has little more than apt. */
const published = `debian:${suite}-slim`;

/** The libraries are for Node.js, `openssh-client` is for jump hosts, and `iproute2` for reading the routes of a host with a local cloud. */
const packages = ['libatomic1', 'libstdc++6', 'ca-certificates', 'openssh-client', 'iproute2'];

/** Exclude documentation and locales, but keep the licences. */
const left = ['man', 'locale', 'doc', 'info'].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`);
const kept = '--dpkgopt=path-include=/usr/share/doc/*/copyright';

const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * The shell commands that install the base image's packages reproducibly: they delete files that vary between builds, and give the rest a
 * fixed date.
 */
const install = [
  'touch /begun',
  'apt-get update',
  `apt-get install -y --no-install-recommends ${packages.join(' ')}`,
  'rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/cache/ldconfig/* /var/log/*',
  // Reset file dates only in these folders, because the other top-level folders contain Docker's mounts.
  'find /etc /opt /root /run /tmp /usr /var -xdev -newer /begun -exec touch --no-dereference --date=@0 {} +',
  'rm /begun',
].join(' && ');

/** A hash of the recipe for the image's tag, so that a changed recipe gives a new base image. */
const recipe = createHash('sha256')
  .update(JSON.stringify([packages, left, kept, path, install]))
  .digest('hex')
  .slice(0, 12);

/** Timeout for pulling about 30 MB, or for finding that no registry responds (ms). */
const pullMs = 120_000;

/**
 * Builds the base image (Debian with a few packages) unless this host has it. It starts from Debian's public image if that is local or can be
 * pulled, and otherwise uses `mmdebstrap`. `MOULT_OFFLINE=1` prevents the pull.
 * @throws {CannotBuild} if neither is available.
 */
export async function ensureBaseImage(env: Readonly<Record<string, string | undefined>>): Promise<string> {
  const tag = `moult-base:${suite}-${recipe}`;
  if ((await inspectImage(tag, '{{.Id}}')) !== null) return tag;
  if (await isAvailable(published, cleanValue(env['MOULT_OFFLINE'] ?? '') !== '1'))
    await buildFromPublished(published, tag);
  else if (await canBootstrap()) await buildFromPackages(tag);
  else
    throw new CannotBuild(
      `Cannot build the base image: ${published} could not be pulled, and mmdebstrap is not installed.`,
      'sudo apt-get install mmdebstrap debian-archive-keyring gpg',
    );
  return tag;
}

async function isAvailable(image: string, mayPull: boolean): Promise<boolean> {
  if ((await inspectImage(image, '{{.Id}}')) !== null) return true;
  if (!mayPull) return false;
  process.stderr.write(`${image}: pulling …\n`);
  const pulled = await execa('docker', ['pull', '--quiet', image], { reject: false, timeout: pullMs });
  if (pulled.failed) process.stderr.write(`${pulled.stderr.trim() || pulled.shortMessage}\n`);
  return !pulled.failed;
}

async function canBootstrap(): Promise<boolean> {
  return !(await execa('mmdebstrap', ['--version'], { reject: false })).failed;
}

async function buildFromPackages(tag: string): Promise<void> {
  process.stderr.write(`${tag}: building the base image from Debian's packages with mmdebstrap …\n`);
  const options = ['--quiet', '--variant=minbase', `--include=${packages.join(',')}`, ...left, kept];
  const child = spawn('mmdebstrap', [...options, suite, '-'], {
    stdio: ['ignore', 'pipe', 'inherit'],
    // mmdebstrap uses SOURCE_DATE_EPOCH as every file's date, which makes the image reproducible.
    env: { ...process.env, SOURCE_DATE_EPOCH: '0' },
  });
  const ended = once(child, 'exit') as Promise<[number | null]>;
  const change = ['--change', `ENV ${path}`];
  await execa('docker', ['import', ...change, '-', tag], { input: child.stdout, stdout: 'ignore' });
  const [code] = await ended;
  if (code === 0) return;
  await runDocker(['image', 'rm', tag]);
  throw new CannotBuild(
    `mmdebstrap exited with code ${String(code)}; see its output above.`,
    'fix that error, then run the same command again',
  );
}

/** Builds the base image from an image that has apt. */
async function buildFromPublished(image: string, tag: string): Promise<void> {
  process.stderr.write(`${tag}: building the base image from ${image} …\n`);
  await execa('docker', ['build', '--tag', tag, '-'], {
    input: `FROM ${image}\nRUN ${install}\n`,
    stdout: process.stderr,
  });
}
