import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { findMarked, type BuildResult, type RefusalKind } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { command, commandLine, moultImage, type CommandEnd } from './testing/command-line.js';
import { inventory } from './testing/nothing-left.js';

const folder = join(import.meta.dirname, 'testing/light');
let testbed: Testbed;
let scratch: string;

beforeAll(async () => {
  testbed = await startTestbed();
  scratch = await mkdtemp(join(tmpdir(), 'command-line-'));
});

afterAll(async () => {
  await rm(scratch, { recursive: true, force: true });
  await testbed[Symbol.asyncDispose]();
});

const build = (...args: string[]): Promise<CommandEnd> =>
  command(testbed, [...commandLine, 'build', ...args, '--subnet', testbed.subnetId]);

/** Standard output must contain only the JSON result. */
const result = ({ stdout }: CommandEnd): BuildResult => JSON.parse(stdout) as BuildResult;

/** The output line with a build's reason code. */
const reasonLine = (kind: RefusalKind): string => `reason: ${kind}`;

/** Polling options for assertions on EC2 resources, because Describe calls are eventually consistent. */
const settled = { timeout: 2000, interval: 100 };

test('--test builds and tests, prints JSON and timed progress lines, and leaves no resources', async () => {
  const before = await inventory(testbed.ec2);
  const end = await command(testbed, [
    ...moultImage,
    'build',
    folder,
    '--test',
    '--subnet',
    testbed.subnetId,
  ]);
  expect(end.code).toBe(0);
  expect(result(end)).toMatchObject({ outcome: 'tested', tests: ['residue', 'host-keys', 'test'] });
  expect(end.stderr).toMatch(/^ +\d+\.\d s {2}upload$/m);
  expect(end.stderr).toMatch(/^ +\d+\.\d s {2}test test$/m);
  const taken = ['remove image', 'terminate test instance', 'terminate build instance'];
  for (const step of [...taken, 'delete security group', 'delete key pair']) {
    expect(end.stderr).toMatch(new RegExp(`^ +\\d+\\.\\d s {2}${step}$`, 'm'));
    expect(result(end).steps.map((one) => one.step)).toContain(step);
  }
  expect(end.stderr).not.toContain('\u001b');
  await testbed.cloud.idle();
  await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
});

/** Runs a build through `moult image`. The standalone image builder handles signals with the same code. */
const interrupted = (definition: string, onLine: Parameters<typeof command>[2]): Promise<CommandEnd> =>
  command(
    testbed,
    [...moultImage, 'build', definition, '--force', '--json', '--subnet', testbed.subnetId],
    onLine,
  );
const begun = (line: string, step: string): boolean => {
  if (!line.startsWith('{')) return false;
  const event = JSON.parse(line) as { readonly kind: string; readonly step?: string };
  return event.kind === 'step-started' && event.step === step;
};
const uploading = (line: string): boolean => begun(line, 'upload');

/** An image definition in which one script runs longer than any test, and the others return at once. */
async function slow(name: string): Promise<string> {
  const definition = {
    name: 'slow',
    version: 'v1',
    base: { name: 'debian-12-amd64-*', owners: ['amazon'] },
    provision: [{ script: 'provision.sh' }],
    tests: [{ script: 'test.sh' }],
  };
  const of = (script: string): string => (script === name ? 'exec sleep 600\n' : 'true\n');
  const made = await mkdtemp(join(scratch, 'slow-'));
  const files = {
    'image.js': `export const image = ${JSON.stringify(definition)};\n`,
    'package.json': '{ "type": "module" }\n',
    'provision.sh': of('provision.sh'),
    'test.sh': of('test.sh'),
  };
  for (const [file, text] of Object.entries(files)) await writeFile(join(made, file), text);
  return made;
}

test.each([
  ['upload', () => Promise.resolve(folder)],
  ['provision provision.sh', () => slow('provision.sh')],
  // Also interrupt during the image test, when the build instance, the test instance and the image all exist.
  ['test test', () => slow('test.sh')],
] as const)(
  'Ctrl-C at "%s" stops a build at once, removes its resources and reports that',
  async (at, made) => {
    const before = await inventory(testbed.ec2);
    const end = await interrupted(await made(), (line, signal) => {
      if (begun(line, at)) signal('SIGINT');
    });
    expect(end).toMatchObject({ code: 130, stdout: '' });
    expect(end.stderr).toMatch(/^interrupted: /m);
    expect(end.stderr.trimEnd().split('\n').at(-1)).toBe(reasonLine('interrupted'));
    // The cleanup steps are reported with their durations.
    expect(end.stderr).toMatch(/"step-done","step":"terminate build instance","ms":\d/);
    await testbed.cloud.idle();
    await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
  },
);

test('a second Ctrl-C skips the cleanup, and the next build does it', async () => {
  const before = await inventory(testbed.ec2);
  // Slows the cleanup down, so that it is still running at the second Ctrl-C.
  const name = 'slow-undo';
  testbed.cloud.faults.add({
    kind: 'latency',
    name,
    operations: ['TerminateInstances'],
    ms: 5_000,
    count: 1,
  });
  const end = await interrupted(folder, (line, signal) => {
    if (uploading(line)) signal('SIGINT');
    // Send the second SIGINT after 600 ms, because a signal that repeats sooner counts as the same Ctrl-C.
    if (line.startsWith('interrupted: ')) setTimeout(() => signal('SIGINT'), 600);
  });
  expect(end).toMatchObject({ code: 130, stdout: '' });
  testbed.cloud.faults.remove(name);
  expect(end.stderr.trimEnd()).toMatch(/^reason: stopped-at-once$/m);
  expect((await findMarked(testbed.ec2)).length).toBeGreaterThan(0);
  await command(testbed, [...moultImage, 'build', folder, '--test', '--subnet', testbed.subnetId]);
  await testbed.cloud.idle();
  await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
});

test('an unchanged definition reuses its image, unless --force is given', async () => {
  const built = result(await build(folder));
  expect(built.outcome).toBe('built');
  expect(result(await build(folder))).toMatchObject({ outcome: 'found', imageId: built.imageId });
  const forced = result(await build(folder, '--force'));
  expect(forced.outcome).toBe('built');
  expect(forced.imageId).not.toBe(built.imageId);
});

test('--keep-on-failure keeps the resources for inspection, and the next build removes them', async () => {
  const definition = {
    name: 'broken',
    version: 'v1',
    base: { name: 'debian-12-amd64-*', owners: ['amazon'] },
    provision: [{ script: 'provision.sh' }],
    tests: [{ script: 'test.sh' }],
  };
  const files = {
    'image.js': `export const image = ${JSON.stringify(definition)};\n`,
    'package.json': '{ "type": "module" }\n',
    'provision.sh': 'echo "there is no such thing"; exit 3\n',
    'test.sh': 'true\n',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(scratch, name), text);
  const before = await inventory(testbed.ec2);
  const kept = await build(scratch, '--keep-on-failure');
  expect(kept).toMatchObject({ code: 1, stdout: '' });
  expect(kept.stderr).toContain('| there is no such thing');
  expect(kept.stderr).toContain(reasonLine('provisioning'));
  expect(kept.stderr).toMatch(/broken v1: provision\[0\]: provision\.sh .* 3\b.*no such thing.*\.log/);
  expect((await findMarked(testbed.ec2)).map(({ kind }) => kind)).toContain('instance');
  expect(await build(scratch)).toMatchObject({ code: 1, stdout: '' });
  await testbed.cloud.idle();
  await expect.poll(() => inventory(testbed.ec2), settled).toEqual(before);
});

test('on a terminal the duration of a step updates live, and standard output is still JSON', async () => {
  const out = join(scratch, 'result.json');
  const words = [...commandLine, 'build', folder, '--test', '--subnet', testbed.subnetId];
  // `script` runs the command in a pseudo-terminal and records the output.
  const end = await command(testbed, [
    'script',
    '-qec',
    `stty cols 100; ${words.join(' ')} >${out}`,
    '/dev/null',
  ]);
  expect(end.code).toBe(0);
  expect(result({ ...end, stdout: await readFile(out, 'utf8') })).toMatchObject({ outcome: 'tested' });
  expect(end.stdout).toContain('\u001b[');
  const screen = stripVTControlCharacters(end.stdout);
  const times = screen.match(/\d+\.\d s \S create image/g) ?? [];
  expect(new Set(times).size).toBeGreaterThan(2);
  expect(screen).toMatch(/ \d+\.\d s {2}create image\r?\n/);
});
