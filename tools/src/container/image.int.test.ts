import {
  chmod,
  chown,
  copyFile,
  mkdir,
  mkdtemp,
  readFile,
  rm,
  stat,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ensureBaseImage } from './base.js';
import { buildOn } from './build-on.js';
import { runDocker, inspectImage } from './docker.js';
import { pushImage } from './push-image.js';
import { startRegistry } from './testing/registry.js';

const run = resolve(import.meta.dirname, '../../../infra/run');

/** The uid that runs the commands. It has no passwd entry, and only Docker's group. */
const uid = 1000;

/** A fake release, which prints which of its streams are terminals and shows a confirmation prompt. */
const release = `
import { createInterface } from 'node:readline/promises';
import { isatty } from 'node:tty';
process.on('SIGINT', () => process.exit(130));
console.log(JSON.stringify({ terminals: [0, 1, 2].filter((stream) => isatty(stream)) }));
if (process.argv[2] === 'wait') {
  console.error('waits');
  setTimeout(() => process.exit(1), 60_000);
} else if (isatty(0)) {
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: true });
  console.error('answer: ' + (await lines.question('Sure? ')));
  lines.close();
}
`;

let folder: string;
let base: string;
let gid: number;
const tag = 'infra:v0';
const prefix = `moult-test-${String(process.pid)}/`;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-container-'));
  ({ gid } = await stat('/var/run/docker.sock'));
  // Build offline, so that the tests contact no registry but their own.
  base = await ensureBaseImage({ MOULT_OFFLINE: '1' });
  await built(`${prefix}${tag}`, 0o077, 1_000_000);
  await mkdir(join(folder, 'home'));
  for (const path of [folder, join(folder, 'home')]) await chown(path, uid, gid);
});

afterAll(async () => {
  await runDocker(['image', 'rm', '--force', `${prefix}${tag}`]);
  await rm(folder, { recursive: true, force: true });
});

/** Builds the test's container image from files with the given umask and modification time. */
async function built(name: string, umask: number, seconds: number): Promise<void> {
  const files = await mkdtemp(join(folder, 'files-'));
  const moult = join(files, 'opt/moult');
  await mkdir(join(moult, 'release'), { recursive: true });
  await copyFile(join(import.meta.dirname, 'start.sh'), join(moult, 'start'));
  await writeFile(join(moult, 'release/main.mjs'), release);
  for (const path of ['start', 'release', '.']) await chmod(join(moult, path), 0o777 & ~umask);
  await chmod(join(moult, 'release/main.mjs'), 0o666 & ~umask);
  for (const path of ['release/main.mjs', 'release', 'start', '.'])
    await utimes(join(moult, path), seconds, seconds);
  const entry = ['/opt/moult/start', '/opt/moult/release/main.mjs'];
  await buildOn(base, { tag: name, files, lines: [`ENTRYPOINT ${JSON.stringify(entry)}`] });
}

/** Runs a line in a shell on a pseudo-terminal, with `answer` as its input. */
async function runCommand(line: string, answer: string, images = prefix) {
  const { exitCode, stdout } = await execa('script', ['-qec', line, '/dev/null'], {
    cwd: folder,
    uid,
    gid,
    env: { PATH: process.env['PATH'], HOME: join(folder, 'home'), MOULT_IMAGES: images, TERM: 'xterm' },
    extendEnv: false,
    input: answer,
    reject: false,
  });
  return { code: exitCode, said: stdout };
}

// If the layers differed, a registry would store the AWS provider once per release.
test('the same files give the same layers, regardless of user and build time', async () => {
  const again = `${prefix}again:v0`;
  await built(again, 0o022, 2_000_000);
  const layers = async (image: string): Promise<string | null> =>
    inspectImage(image, '{{json .RootFS.Layers}}');
  expect(await layers(again)).toBe(await layers(`${prefix}${tag}`));
  await runDocker(['image', 'rm', again]);
});

test('on a terminal, prompts and Ctrl-C work even while standard output goes to a file', async () => {
  const whole = await runCommand(`${run} v0 create`, 'yes\n');
  expect(whole.said).toContain('{"terminals":[0,1,2]}');
  expect(whole.said).toContain('answer: yes');
  const redirected = await runCommand(`${run} v0 create >data`, 'yes\n');
  expect(redirected.said).toContain('answer: yes');
  expect(redirected.code).toBe(0);
  expect(await readFile(join(folder, 'data'), 'utf8')).toBe('{"terminals":[0,2]}\n');
  const child = execa(run, ['v0', 'wait'], {
    cwd: folder,
    uid,
    gid,
    env: { PATH: process.env['PATH'], HOME: join(folder, 'home'), MOULT_IMAGES: prefix },
    extendEnv: false,
    stdin: 'ignore',
    reject: false,
  });
  for await (const text of child.iterable({ from: 'stderr' })) if (text === 'waits') child.kill('SIGINT');
  const { exitCode, stdout } = await child;
  expect(stdout).toBe('{"terminals":[]}');
  expect(exitCode).toBe(130);
});

test('an image that was pushed to a registry is fetched from there and started', async () => {
  await using registry = await startRegistry(folder);
  // A repository owner's name may have capitals, but registries accept only lower case.
  const team = `${registry.prefix}Team/`;
  await runDocker(['tag', `${prefix}${tag}`, tag]);
  const { name, digest } = await pushImage(tag, team);
  const there = `${registry.prefix}team/`;
  expect(name).toBe(`${there}infra`);
  expect(digest).toMatch(/^sha256:[0-9a-f]{64}$/);
  await runDocker(['image', 'rm', tag, `${there}${tag}`]);
  const { code, said } = await runCommand(`${run} v0 create`, 'yes\n', there);
  expect(said).toContain('answer: yes');
  expect(code).toBe(0);
  expect(await inspectImage(`${there}${tag}`, '{{index .RepoDigests 0}}')).toBe(`${name}@${digest}`);
  await runDocker(['image', 'rm', `${there}${tag}`]);
});
