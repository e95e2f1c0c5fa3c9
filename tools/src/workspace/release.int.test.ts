import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { nameRepository } from '../release/name-repository.js';
import { type LocalRegistry, startRegistry } from './registry.js';
import { plainGit, type ScratchWorkspace, createScratchWorkspace } from './scratch.js';

const manifest = z.object({ name: z.string(), version: z.string() });
const published = manifest.extend({ exports: z.record(z.string(), z.unknown()) });
type Manifest = z.infer<typeof published>;

/** The part of the output of `nx graph --file` that this test reads. */
const graphFile = z.object({
  graph: z.object({
    nodes: z.record(
      z.string(),
      z.object({ data: z.object({ root: z.string(), tags: z.array(z.string()).default([]) }) }),
    ),
  }),
});

/** The part of the output of `--graph` that this test reads: the tasks that each task waits for. */
const taskGraphFile = z.object({
  tasks: z.object({ dependencies: z.record(z.string(), z.array(z.object({ id: z.string() }))) }),
});

let scratch: ScratchWorkspace;
let registry: LocalRegistry;
let consumer: string;
let roots: ReadonlyMap<string, string>;
/** The package.json of each published project before `nx release` ran, by Nx project name. */
let before: Map<string, Manifest>;

beforeAll(async () => {
  [scratch, registry] = await Promise.all([createScratchWorkspace({ built: true }), startRegistry()]);
  consumer = await mkdtemp(join(tmpdir(), 'moult-consumer-'));
  roots = await publicRoots();
  before = await publicPackages();
  for (const [project, { version }] of before) await git('tag', `${project}@${version}`);
});

afterAll(async () => {
  await Promise.all([scratch[Symbol.asyncDispose](), registry[Symbol.asyncDispose]()]);
  await rm(consumer, { recursive: true, force: true });
});

describe('nx release', () => {
  // Change a package without dependents, because dependents get new versions too. The bundle contains every package, so it always gets one.
  test('gives a new version, a changelog and a tag to the changed package and the bundle, and to no other', async () => {
    await scratch.write('infra/setup/src/released.ts', 'export {};\n');
    await scratch.commit('feat(infra-setup): something new to release');
    await succeeds('nx', ['release', '--skip-publish']);

    const after = await publicPackages();
    const changed = [...after].filter(([project, { version }]) => version !== before.get(project)?.version);
    expect(changed.map(([project]) => project).sort()).toEqual(['infra-setup', 'moult']);
    const tags = changed.map(([project, { version }]) => `${project}@${version}`);
    expect((await git('tag', '--points-at', 'HEAD')).split('\n')).toEqual(tags.sort());
    expect(await scratch.read('infra/setup/CHANGELOG.md')).toContain('something new to release');
  });

  test('builds each public package before it publishes it', async () => {
    await succeeds('nx', ['release', 'publish', '--graph=graph.json']);
    const { dependencies } = taskGraphFile.parse(JSON.parse(await scratch.read('graph.json'))).tasks;
    await scratch.remove('graph.json');
    for (const project of roots.keys())
      expect(dependencies[`${project}:nx-release-publish`]).toContainEqual({ id: `${project}:build` });
  });

  test('publishes every public package', async () => {
    await writeFile(join(scratch.root, '.npmrc'), registry.npmrc, { flag: 'a' });
    await succeeds('nx', ['run-many', '--target=build', '--projects=infra-setup,moult']);
    await publish('--first-release');
    for (const { name, version } of (await publicPackages()).values()) {
      const answer = await fetch(`${registry.url}/${name.replace('/', '%2f')}/${version}`);
      expect(answer.status, `${name} ${version}`).toBe(200);
    }
  });

  test('publishes nothing a second time', async () => {
    expect(await publish()).toMatch(/already exists|skipped/i);
  });

  test('installs outside the workspace, typechecks with library checks on, and runs', async () => {
    const packages = [...(await publicPackages()).values()];
    await consumerProject(packages);
    // The install scripts of ssh2 would download the headers of Node.js, and compile optional add-ons.
    await inConsumer('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']);
    const scripts = ['preinstall', 'install', 'postinstall'].map((name) => `:attr(scripts, [${name}])`);
    const scripted = await inConsumer('npm', ['query', scripts.join(', ')]);
    const names = z
      .array(manifest)
      .parse(JSON.parse(scripted))
      .map(({ name }) => name);
    expect(names).toContain('ssh2');
    expect(names.filter((name) => name.startsWith('@moult/'))).toEqual([]);
    await inConsumer('npx', ['--no-install', 'tsc', '--noEmit']);
    const ran = await inConsumer(process.execPath, ['use.mjs']);
    expect(ran.split('\n')).toEqual(listEntries(packages).map((name) => `${name} ok`));
  });

  test('starts a local cloud from the installed packages, and stops it with Ctrl-C', async () => {
    // Use a separate process group, because a terminal sends Ctrl-C to the whole group.
    const up = execa('npx', ['--no-install', 'local-cloud', 'up', '--strict', '--seed', '1'], {
      cwd: consumer,
      detached: true,
      reject: false,
      timeout: 90_000,
    });
    let said = '';
    const ready = new Promise<void>((resolve) => {
      up.stdout.on('data', (text: Buffer) => {
        said += text.toString();
        if (said.includes('export AWS_ENDPOINT_URL=')) resolve();
      });
    });
    // The cloud must not outlive this test, even after a failure.
    onTestFinished(() => ctrlC(up.pid));
    await Promise.race([ready, up]);
    ctrlC(up.pid);
    // npx dies from the signal, but the cloud shuts down cleanly first.
    const { stderr } = await up;
    expect(said).toMatch(/^export AWS_ENDPOINT_URL='http:\/\/127\.0\.0\.1:\d+'$/m);
    const [, cloudId = 'none'] = /Cloud (\S+),/.exec(stderr) ?? [];
    expect(cloudId, stderr).not.toBe('none');
    const status = () => inConsumer('npx', ['--no-install', 'local-cloud', 'status', '--json']);
    await expect.poll(status, { timeout: 30_000, interval: 1_000 }).not.toContain(cloudId);
  });

  test('names the repository it was built from in every public package, and in no other', async () => {
    const url = 'git+https://example.invalid/moult.git';
    const committed = await everyManifest();
    const named = await nameRepository(scratch.root, url);
    expect(named).toHaveLength(before.size);
    const expected = committed.map(([directory, json]) => {
      const repository = { type: 'git', url, directory };
      return [directory, named.includes(directory) ? { ...json, repository } : json] as const;
    });
    expect(await everyManifest()).toEqual(expected);
  });
});

async function consumerProject(packages: readonly Manifest[]): Promise<void> {
  const dependencies = Object.fromEntries(packages.map(({ name, version }) => [name, version]));
  const devDependencies = { typescript: '~6.0.3', '@types/node': '^26.6.13' };
  const json = (value: unknown): string => JSON.stringify(value, null, 2);
  const files = {
    '.npmrc': registry.npmrc,
    'package.json': json({ name: 'consumer', private: true, type: 'module', dependencies, devDependencies }),
    'tsconfig.json': json({
      compilerOptions: {
        strict: true,
        module: 'nodenext',
        target: 'es2025',
        lib: ['es2025', 'esnext.disposable'],
        types: ['node'],
        skipLibCheck: false,
      },
      files: ['use.mts'],
    }),
    'use.mts': useOf(packages),
    'use.mjs': useOf(packages),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(consumer, name), text);
}

/** The first entry point of each package. One that only starts a program cannot be imported. */
function listEntries(packages: readonly Manifest[]): readonly string[] {
  return packages.flatMap(({ name, exports }) => {
    const entry = Object.keys(exports).find((key) => !key.endsWith('.json') && key !== './internal/main');
    return entry === undefined ? [] : [name + entry.slice(1)];
  });
}

/** A program, valid as TypeScript and JavaScript, that imports each package and checks that it has exports. */
function useOf(packages: readonly Manifest[]): string {
  return listEntries(packages)
    .map((name, index) => {
      const alias = `p${String(index)}`;
      return [
        `import * as ${alias} from '${name}';`,
        `if (Object.keys(${alias}).length === 0) throw new Error('${name} exports nothing');`,
        `console.log('${name} ok');`,
      ].join('\n');
    })
    .join('\n');
}

/** Every manifest below the folders of the workspace, by folder. */
async function everyManifest(): Promise<[string, Record<string, unknown>][]> {
  const listed = (await git('ls-files', '*/package.json')).split('\n');
  const read = listed.map(async (path): Promise<[string, Record<string, unknown>]> => {
    const json = JSON.parse(await scratch.read(path)) as Record<string, unknown>;
    return [path.replace(/\/package\.json$/, ''), json];
  });
  return Promise.all(read);
}

/** Manifests of the public projects, by Nx name. */
async function publicPackages(): Promise<Map<string, Manifest>> {
  const entries = [...roots].map(async ([project, root]) => {
    return [project, published.parse(JSON.parse(await scratch.read(`${root}/package.json`)))] as const;
  });
  return new Map(await Promise.all(entries));
}

/** The folders of the public projects by Nx name. They come from one graph, because each Nx call takes a second. */
async function publicRoots(): Promise<ReadonlyMap<string, string>> {
  await succeeds('nx', ['graph', '--file=graph.json']);
  const { nodes } = graphFile.parse(JSON.parse(await scratch.read('graph.json'))).graph;
  await scratch.remove('graph.json');
  const isPublic = Object.entries(nodes).filter(([, { data }]) => data.tags.includes('public'));
  return new Map(isPublic.map(([project, { data }]) => [project, data.root]));
}

/** Publishes without building. The copy has every unchanged `dist`, and one compiler per package would take minutes to find that out. */
async function publish(...flags: readonly string[]): Promise<string> {
  const options = [`--registry=${registry.url}`, '--tag=latest', '--exclude-task-dependencies', ...flags];
  // Nx starts three Node.js processes per package. Each would parse the host's extra CA certificates, although this registry has no TLS.
  return succeeds('env', ['-u', 'NODE_EXTRA_CA_CERTS', 'nx', 'release', 'publish', ...options]);
}

async function succeeds(program: string, args: readonly string[]): Promise<string> {
  const answer = await scratch.run(program, args);
  expect(answer.exitCode, answer.all).toBe(0);
  return answer.all;
}

/** Sends SIGINT to a process group, as a terminal does. The group may have exited already. */
function ctrlC(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGINT');
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}

async function inConsumer(program: string, args: readonly string[]): Promise<string> {
  const answer = await execa(program, args, { cwd: consumer, all: true, reject: false, timeout: 240_000 });
  expect(answer.exitCode, answer.all).toBe(0);
  return answer.stdout;
}

async function git(...args: string[]): Promise<string> {
  return (await execa('git', args, { cwd: scratch.root, env: plainGit })).stdout;
}
