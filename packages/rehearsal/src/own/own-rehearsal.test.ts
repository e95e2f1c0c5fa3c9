// @module-tag programs
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clients } from '@moult/aws/internal';
import { type BuildResult, type LoadedDefinition, Waits } from '@moult/image-builder/internal';
import { moultBuild, readRehearsalRecord, recipeDigest } from '@moult/operator/internal';
import { expect, test, vi } from 'vitest';
import { provideBothImages } from '../rehearse/both-images.js';
import { runProgram } from '../rehearse/program.js';
import type { RehearsalResult } from '../report/result.js';
import { configOf } from '../request/config-of.js';
import { describeEnvironment } from '../request/environment.js';
import { formatCommand, type RehearsalRequest } from '../request/request.js';
import { plainUpgrade } from '../scenario/upgrade.js';
import { forced, buildJudgedResult } from '../test-support/judged-result.js';
import { ProjectFolder } from '../test-support/project-folder.js';
import { chooseSubject } from './own-rehearsal.js';

// A longer timeout, because each test starts git several times.
vi.setConfig({ testTimeout: 60_000 });

const [green, red] = [await buildJudgedResult(), await buildJudgedResult(forced)];

/** A passed rehearsal whose members reported these versions. */
function passed(before = '3.5.16', after = '3.5.30'): RehearsalResult {
  const nodes = green.report.nodes.map((row) => ({ ...row, version: { before, after } }));
  return { ...green, report: { ...green.report, nodes } };
}

/** A repository with etcd 3.5.16 in its last commit and 3.5.30 in its working tree. */
async function editedProject(more = ''): Promise<ProjectFolder> {
  const project = await ProjectFolder.create();
  await project.define('3.5.16', more);
  await project.commit();
  await project.define('3.5.30', more);
  return project;
}

/** Runs `moult rehearse` in a project folder, with a stub rehearsal that returns `result` at once. */
async function run(
  { folder }: Pick<ProjectFolder, 'folder'>,
  line: string,
  result: RehearsalResult = passed(),
) {
  const written = { out: '', err: '' };
  const requests: RehearsalRequest[] = [];
  const code = await runProgram(line.split(' ').filter(Boolean), {
    environment: { MOULT_NODES: '5', MOULT_STRATEGY: 'replace', MOULT_SETTINGS: '{"maxLag":1}' },
    seed: 42,
    out: (text) => (written.out += text),
    err: (text) => (written.err += text),
    subject: (request, invoked) => chooseSubject(request, { ...invoked, folder }),
    rehearse: (request) => {
      requests.push(request);
      return Promise.resolve(result);
    },
    account: { agree: () => Promise.resolve(), cleanUp: () => Promise.resolve() },
  });
  return { code, ...written, request: requests[0] };
}

const recordsIn = ({ folder }: ProjectFolder): Promise<readonly string[]> =>
  readdir(join(folder, '.moult/rehearsals')).catch(() => []);
const copyIn = ({ folder }: ProjectFolder) => readRehearsalRecord(join(folder, 'copy.json'));

test('a passed rehearsal records the definitions as written, the versions that ran, and the substitutions', async () => {
  const project = await editedProject("image: { architecture: 'arm64' }");
  const { code, out, err, request } = await run(project, '--record copy.json --json');
  expect(code).toBe(0);
  expect(err).toContain('definition: service.version: "3.5.16" → "3.5.30"');
  expect(request?.own?.service.own?.to.image.architecture).toBe('x86_64');
  const substitutions = expect.arrayContaining([expect.stringContaining('arm64')]) as unknown;
  expect(await copyIn(project)).toMatchObject({
    from: { definition: { service: { version: '3.5.16' } }, serviceVersion: '3.5.16' },
    to: { definition: (await project.cluster()).definition, serviceVersion: '3.5.30' },
    moult: moultBuild(),
    substitutions,
  });
  const [name = ''] = await recordsIn(project);
  const path = join(project.folder, '.moult/rehearsals', name);
  expect(JSON.parse(out)).toMatchObject({ record: { path, counts: true }, substitutions });
  expect(err).toMatch(/substituted: .*arm64[^]*record: .*\nPASSED/);
});

test('the summary and the record say that the upgrade was finalized', async () => {
  const project = await editedProject();
  const outcome = { ...green.outcome, finalized: { target: '3.5', ms: 1_500 } };
  const { err } = await run(project, '--record copy.json', { ...passed(), outcome } as RehearsalResult);
  expect(err).toContain('finalized to 3.5 in 1.5 s');
  expect((await copyIn(project))?.finalized).toBe('3.5');
});

test('the report names each substitution once', async () => {
  const project = await editedProject("image: { architecture: 'arm64' }");
  const { request } = await run(project, '');
  if (request === undefined) throw new Error('no rehearsal was started');
  const session = { folder: project.folder, config: configOf(request, plainUpgrade, request.own?.service) };
  const { substitutions = [] } = await describeEnvironment(
    request,
    session as never,
    { local: null } as never,
  );
  expect(substitutions.filter((sentence) => sentence.includes('arm64'))).toHaveLength(1);
});

test('a substituted service version is recorded, and the verdict says that it does not count', async () => {
  const project = await editedProject();
  const { err } = await run(project, '--record copy.json', passed('3.5.16', '3.5.16'));
  expect((await copyIn(project))?.to.serviceVersion).toBe('3.5.16');
  expect(err).toMatch(
    /substituted: The service version was etcd 3.5.16 instead of 3.5.30[^]*apply will not accept/,
  );
});

test.each<RehearsalResult>([
  red,
  await buildJudgedResult({
    load: { unit: 'writes', aimPerSecond: 2_000, reachedPerSecond: 999, lastError: null },
  }),
  { kind: 'failed', error: new Error('no image'), left: { kind: 'nothing' } },
])('a failed rehearsal ($kind) writes no record, and removes that of the same change', async (result) => {
  const project = await editedProject();
  await run(project, '--record copy.json');
  expect((await run(project, '--record copy.json', result)).code).toBe(1);
  expect([await recordsIn(project), await copyIn(project)]).toEqual([[], null]);
});

test('a failed rehearsal leaves other records and other files', async () => {
  const project = await editedProject();
  await run(project, '--record copy.json --nodes 5');
  await run(project, '--record copy.json', red);
  await run(project, '--record moult.config.ts', red);
  expect(await recordsIn(project)).toHaveLength(1);
  expect(await copyIn(project)).not.toBeNull();
  expect(existsSync(join(project.folder, 'moult.config.ts'))).toBe(true);
});

test('a scenario that does not complete the upgrade writes no record', async () => {
  const project = await editedProject();
  expect((await run(project, '--scenario bad-image')).code).toBe(0);
  expect(await recordsIn(project)).toEqual([]);
});

test.each([
  ['', '', { nodes: 3, strategy: 'swap' }],
  ["nodes: 5, strategy: 'replace'", '', { nodes: 5, strategy: 'replace' }],
  ["nodes: 5, strategy: 'replace'", '--nodes 3 --strategy swap', { nodes: 3, strategy: 'swap' }],
  ['', '--scenario five-nodes', { nodes: 5, strategy: 'swap' }],
  ['', '--scenario upgrade-replace', { nodes: 3, strategy: 'replace' }],
])(
  'with the keys "%s" and the flags "%s", the record has the values that ran',
  async (keys, flags, values) => {
    const project = await editedProject(keys);
    const { request } = await run(project, `--record copy.json ${flags}`);
    expect(request && configOf(request, plainUpgrade, request.own?.service)).toMatchObject(values);
    expect(await copyIn(project)).toMatchObject({ from: { definition: values }, to: { definition: values } });
  },
);

test('the repeat command names the cluster and the commit, and overrides nothing', async () => {
  const project = await editedProject();
  const commit = (await project.git('rev-parse', 'HEAD')).slice(0, 12);
  const { request } = await run(project, 'prod --from HEAD');
  expect(request && formatCommand(request)).toContain(
    ` prod --cluster orders --from ${commit} --scenario upgrade --latency fast --seed 42`,
  );
});

/** The images that a rehearsal of the folder builds, if the builder reports `version` for each. */
async function imagesBuilt(project: ProjectFolder, version: string) {
  const service = (await run(project, '')).request?.own?.service;
  if (service === undefined) throw new Error('the definition was not chosen');
  const built: LoadedDefinition[] = [];
  const show = { say: () => undefined, detail: () => undefined, waits: new Waits(() => 0) };
  const sources = [{ name: 'etcd', kind: 'debian', version, sha256: '', from: '' }];
  const provideImage = (loaded: LoadedDefinition): Promise<BuildResult> => {
    built.push(loaded);
    return Promise.resolve({ ...loaded.definition, sources } as unknown as BuildResult);
  };
  const parts = {
    service,
    scenario: plainUpgrade,
    show,
    interrupts: { first: new AbortController().signal },
  };
  await provideBothImages(parts, { clients: {} as Clients }, { provideImage, freeBytes: () => 0 });
  return { service, built };
}

test('an unchanged definition builds one image, and upgrades to another release name', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16');
  const { service, built } = await imagesBuilt(project, '3.5.16');
  expect(built).toHaveLength(1);
  expect(service.to.name).not.toBe(service.from.name);
});

test('the target keeps its version even if the start is too far behind', async () => {
  const { service, built } = await imagesBuilt(await editedProject(), '3.3.25');
  expect(built).toContain(await service.definition(service.to.image.version));
});

test.each([
  ['nodes: 5', '', 'setting-refused'],
  ['authentication: false', '', 'setting-refused'],
  ['nodes: 4', '', 'invalid-definition'],
  ['nodes: ,', '', 'invalid-input'],
  ['', 'staging', 'invalid-input'],
  ['', '--service etcd --from HEAD', 'invalid-input'],
])('the keys "%s" with the arguments "%s" are refused as %s', async (keys, line, reason) => {
  const project = await editedProject();
  await project.define('3.5.30', keys);
  const { code, err, request } = await run(project, line);
  expect([code, request]).toEqual([1, undefined]);
  expect(err).toContain(`reason: ${reason}`);
});

test('without a definition, or with --service, a built-in release is rehearsed', async () => {
  const project = await ProjectFolder.create();
  expect((await run(project, '')).request).not.toHaveProperty('own');
  for (const line of ['prod', '--from HEAD', '--record copy.json'])
    expect((await run(project, line)).err).toContain('moult init SERVICE');
  await project.define('3.5.16', 'nodes: 4');
  expect((await run(project, '--service etcd')).request).not.toHaveProperty('own');
});

test('a rehearsal runs hooks only with --hooks, and no other check', async () => {
  const hooks = [{ name: 'chat', on: ['run-end'], command: ['true'] }];
  const project = await editedProject(`checks: ${JSON.stringify({ hooks, approval: 'canary' })}`);
  const checksOf = async (line: string) => {
    const service = (await run(project, line)).request?.own?.service;
    if (service === undefined) throw new Error('no rehearsal was started');
    return service.own?.checks;
  };
  expect(await checksOf('')).toBeUndefined();
  expect(await checksOf('--hooks')).toEqual({ hooks });
  expect((await run(await editedProject(), '--hooks')).err).toContain('checks.hooks is not set');
});

test('a refused version step starts no rehearsal', async () => {
  const project = await editedProject();
  await project.define('3.6.17');
  const { err, request } = await run(project, '');
  expect(request).toBeUndefined();
  expect(err).toMatch(/3\.5\.36[^]*version-path/);
});

test('the verdict names a pinned image with older guest scripts, and a substituted throughput', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16');
  await project.commit();
  const pinned = { imageId: 'ami-00000001', account: '1', region: 'r', serviceVersion: '3.5.16', base: 'b' };
  const orders = { [recipeDigest((await project.cluster()).definition)]: pinned };
  await project.write('moult.lock.json', JSON.stringify({ version: 1, clusters: { orders } }));
  await project.define('3.5.30', 'volume: { throughput: 250 }');
  expect((await run(project, '')).err).toMatch(
    /substituted: .*throughput[^]*substituted: .*ami-00000001.*guest scripts/,
  );
});

test("in a subfolder, the parent's cluster is rehearsed", async () => {
  const project = await editedProject();
  await project.write('inner/file', '');
  await run({ folder: join(project.folder, 'inner') }, '');
  expect(await recordsIn(project)).toHaveLength(1);
});
