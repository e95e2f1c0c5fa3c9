import { copyFile, mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { consulService } from '@moult/cli';
import { loadDefinition } from '@moult/image-builder';
import { obtainAll } from '@moult/image-builder/internal/build-steps';
import { createBuildSubnet, expectReasons, Laboratory } from '@moult/laboratory';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildImage } from './build-image.js';
import { inspectImage } from './docker.js';
import { releaseImages } from './releases.js';
import { documentedLine } from './testing/documented-line.js';

const run = resolve(import.meta.dirname, '../../../infra/run');

/** The uid that runs the commands. It has no passwd entry, and only Docker's group. */
const uid = 1000;

let lab: Laboratory;
let folder: string;
let gid: number;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-walk-'));
  lab = await Laboratory.open(consulService, 1, [], { imageStore: join(folder, 'images') });
  ({ gid } = await stat('/var/run/docker.sock'));
  await copyFile(lab.identity, join(folder, 'key'));
  // Fill the download cache from this host's Debian mirror, which the containers do not know.
  for (const recipe of ['consul/v1', 'consul/v2', 'etcd/v1', 'etcd/v2'])
    await obtainAll(await loadDefinition(resolve(import.meta.dirname, '../../../images', recipe)), {
      cacheDir: join(folder, '.cache/moult/sources'),
      environment: process.env,
      sourceKind: 'debian',
      watch: () => undefined,
    });
  await execa('chown', ['--recursive', `${String(uid)}:${String(gid)}`, folder]);
}, 900_000);

afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

const environment = (): Record<string, string | undefined> => ({
  ...lab.env('prod'),
  PATH: process.env['PATH'],
  HOME: folder,
  MOULT_IDENTITY_FILE: join(folder, 'key'),
  MOULT_HOME: '',
});

/** Runs a line in an empty folder, and sends Ctrl-C at output that matches `stopAt`. */
async function runCommand(line: string, stopAt?: RegExp) {
  const child = execa(run, line.split(' '), {
    cwd: folder,
    uid,
    gid,
    env: environment(),
    extendEnv: false,
    stdin: 'ignore',
    reject: false,
  });
  let [said, isStopped] = ['', false];
  for await (const text of child.iterable({ from: 'stderr' })) {
    said += `${text}\n`;
    if (stopAt?.test(text) !== true || isStopped) continue;
    isStopped = child.kill('SIGINT');
  }
  const { exitCode, durationMs } = await child;
  process.stdout.write(`${line}: exit code ${String(exitCode)} after ${(durationMs / 1000).toFixed(0)} s\n`);
  return { code: exitCode, said };
}

/** Builds the images of releases, and returns the layers of each. */
async function layersOf(...names: readonly string[]): Promise<readonly (readonly string[])[]> {
  const layers = [];
  for (const name of names) {
    const image = releaseImages[name];
    if (image === undefined) throw new Error(`${name} has no image`);
    // Do not contact a registry.
    await buildImage(image, { MOULT_OFFLINE: '1' });
    const listed = (await inspectImage(image.tag, '{{join .RootFS.Layers " "}}')) ?? '';
    layers.push(listed.split(' '));
  }
  return layers;
}

/** Runs lines, and expects each to succeed. */
async function succeeded(...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const { code, said } = await runCommand(line);
    expect(code, said).toBe(0);
  }
}

test('two container images suffice to test, create, upgrade and destroy a cluster', async () => {
  const [v1 = [], v2 = []] = await layersOf('infra-v1', 'infra-v2');
  // The images differ only in the last layer, which has the release.
  expect(v2.slice(0, -1)).toEqual(v1.slice(0, -1));
  expect(v2.at(-1)).not.toBe(v1.at(-1));
  const subnet = await createBuildSubnet(lab.clients.ec2);

  await succeeded(`v1 image build consul/v1 --subnet ${subnet}`, 'v1 test-create', 'v1 create');
  const volumes = await lab.volumes('prod');

  // Take the `docker run` line from the documentation, and pass it the local cloud's endpoint.
  const status = (await documentedLine('status')).replace(' infra:v1', ' -e AWS_ENDPOINT_URL infra:v1');
  const options = { cwd: folder, uid, gid, env: environment(), extendEnv: false, reject: false } as const;
  const shown = await execa('script', ['-qec', status, '/dev/null'], options);
  expect(shown.stdout).toContain('infra-v1');
  expect(shown.exitCode, shown.stdout).toBe(0);

  await succeeded(`v2 image build consul/v2 --subnet ${subnet}`, 'v2 test-create', 'v2 test-upgrade');
  const stopped = await runCommand('v2 upgrade', /launch .*✓/);
  expectReasons(stopped, ['interrupted', 'stopped-at-safe-point']);
  expect(stopped.said).toMatch(/^next: ENV=prod \S+infra\/run v2 upgrade$/m);
  expect(stopped.code, stopped.said).toBe(130);
  const upgraded = await runCommand('v2 upgrade');
  expect(upgraded.code, upgraded.said).toBe(0);
  // `plan` exits with 0 if nothing is left to change.
  await succeeded('v2 plan');
  expect(await lab.volumes('prod')).toEqual(volumes);

  await succeeded('v2 destroy --yes --delete-data');
  await expect.poll(() => lab.census('prod'), { timeout: 20_000 }).toEqual({});
  // Check that the unprivileged user who owns the folder can delete everything that the container wrote.
  await execa('rm', ['-r', join(folder, '.moult')], { uid, gid });
}, 3_600_000);

test('the image of setup prepares an account', async () => {
  await layersOf('infra-setup');
  await succeeded('setup create');
}, 900_000);

test('with two images alone a cluster of etcd is upgraded', async () => {
  await layersOf('infra-etcd-v1', 'infra-etcd-v2');
  const subnet = await createBuildSubnet(lab.clients.ec2);
  await succeeded(
    `etcd-v1 image build etcd/v1 --subnet ${subnet}`,
    `etcd-v2 image build etcd/v2 --subnet ${subnet}`,
    'etcd-v2 test-upgrade',
  );
}, 3_600_000);
