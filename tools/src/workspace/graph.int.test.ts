import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { type ScratchWorkspace, createScratchWorkspace } from './scratch.js';

const targetSchema = z.object({
  cache: z.boolean().default(false),
  outputs: z.array(z.string()).default([]),
});
const projectSchema = z.object({
  root: z.string(),
  tags: z.array(z.string()).default([]),
  targets: z.record(z.string(), targetSchema).default({}),
});
const graphSchema = z.object({
  graph: z.object({
    nodes: z.record(z.string(), z.object({ data: projectSchema })),
    dependencies: z.record(z.string(), z.array(z.object({ source: z.string(), target: z.string() }))),
  }),
});
const layersSchema = z.record(
  z.string(),
  z.object({ uses: z.array(z.string()), tests: z.array(z.string()) }),
);
const manifestSchema = z.object({ devDependencies: z.record(z.string(), z.string()).default({}) });

let scratch: ScratchWorkspace;

beforeAll(async () => {
  scratch = await createScratchWorkspace();
});

afterAll(async () => {
  await scratch[Symbol.asyncDispose]();
});

describe('the project graph', () => {
  test('has no edge against the dependency direction, and every project has a layer', async () => {
    expect(await edgesAgainstTheDirection()).toEqual([]);
  });

  test('shows an edge against the direction when there is one', async () => {
    await addPackage('sinner', 'layer:core', '@moult/local-cloud');
    expect(await edgesAgainstTheDirection()).toEqual(['sinner → local-cloud']);
  });

  async function edgesAgainstTheDirection(): Promise<string[]> {
    const { nodes, dependencies } = await projectGraph();
    const layers = layersSchema.parse(JSON.parse(await scratch.read('layers.json')));
    const layerOf = (project: string): string => {
      const layer = nodes[project]?.data.tags.find((tag) => tag in layers);
      if (layer === undefined) throw new Error(`${project} has no layer tag of layers.json`);
      return layer;
    };
    Object.keys(nodes).forEach(layerOf);
    const against: string[] = [];
    for (const { source, target } of Object.values(dependencies).flat()) {
      if (!(target in nodes)) continue;
      const { uses = [], tests = [] } = layers[layerOf(source)] ?? {};
      // A package that only tests may use must be a development dependency, or consumers would install it.
      const allowed = (await onlyForTests(nodes[source]?.data.root ?? '', target))
        ? [...uses, ...tests]
        : uses;
      if (!allowed.includes('*') && !allowed.includes(layerOf(target))) against.push(`${source} → ${target}`);
    }
    return against;
  }

  async function onlyForTests(root: string, target: string): Promise<boolean> {
    const manifest = await scratch.read(`${root}/package.json`).catch(() => '{}');
    return `@moult/${target}` in manifestSchema.parse(JSON.parse(manifest)).devDependencies;
  }
});

describe('targets with side effects are never cached', () => {
  test('only pure targets are cached, and no cached output contains state', async () => {
    expect(await cachedEffects()).toEqual([]);
  });

  test('a cached command, a cached image build and cached state are each reported', async () => {
    const command = 'true';
    await scratch.edit('infra/v2/package.json', (json) => {
      const { targets } = json['nx'] as { targets: Record<string, unknown> };
      targets['destroy'] = { cache: true };
    });
    await scratch.write(
      'packages/baker/package.json',
      JSON.stringify({
        name: '@moult/baker',
        version: '0.0.0',
        nx: {
          name: 'baker',
          tags: ['layer:image', 'bakes'],
          targets: {
            build: { command, cache: true },
            'test-quick': { command, cache: true, outputs: ['{projectRoot}/terraform.tfstate'] },
          },
        },
      }),
    );
    expect(await cachedEffects()).toEqual([
      'baker:build is cached',
      'baker:test-quick puts back {projectRoot}/terraform.tfstate',
      'infra-v2:destroy is cached',
    ]);
  });

  async function cachedEffects(): Promise<string[]> {
    const { nodes } = await projectGraph();
    const found = Object.entries(nodes).flatMap(([project, { data }]) =>
      Object.entries(data.targets).flatMap(([name, { cache, outputs }]) => [
        ...(cache && !computes(name, data.tags) ? [`${project}:${name} is cached`] : []),
        ...outputs.filter((path) => state.test(path)).map((path) => `${project}:${name} puts back ${path}`),
      ]),
    );
    return found.sort();
  }

  /** Whether a target is deterministic and changes nothing outside the workspace. */
  function computes(target: string, tags: readonly string[]): boolean {
    const bakes = target === 'build' && tags.includes('bakes');
    return !bakes && ['build', 'typecheck', 'lint', 'test-quick', 'pack-check'].includes(target);
  }

  /** Matches synthesized stacks, Moult's working folder and Terraform state. */
  const state = /cdktf\.out|\.moult|tfstate/;
});

describe('affected', () => {
  beforeAll(async () => {
    await addPackage('base', 'layer:core', undefined);
    await addPackage('middle', 'layer:adapter', '@moult/base');
    await addPackage('edge', 'layer:builder', '@moult/middle');
    await addPackage('bystander', 'layer:standalone', undefined);
    await scratch.commit('feat: a chain of packages to watch');
  });

  test('a change in a package selects only it and its dependents', async () => {
    await scratch.write('packages/middle/src/changed.ts', 'export {};\n');
    await scratch.commit('feat: a change in the middle');
    expect(await affectedByLastCommit()).toEqual(['edge', 'middle']);
  });

  test('a change in a leaf selects the leaf alone', async () => {
    await scratch.write('packages/bystander/src/changed.ts', 'export {};\n');
    await scratch.commit('feat: a change in a leaf');
    expect(await affectedByLastCommit()).toEqual(['bystander']);
  });

  test('a target runs in the affected projects only', async () => {
    await scratch.write('packages/edge/src/changed.ts', 'export {};\n');
    await scratch.commit('feat: a change at the edge');
    const answer = await scratch.run('nx', [
      'affected',
      '-t',
      'greet',
      '--base=HEAD~1',
      '--head=HEAD',
      '--output-style=static',
    ]);
    expect(answer.exitCode, answer.all).toBe(0);
    expect(answer.all).toContain('greetings from edge');
    expect(answer.all).not.toMatch(/greetings from (base|middle|bystander)/);
  });

  test('a changed image definition runs the tests that use it, and builds no image', async () => {
    await scratch.write('images/consul/v2/changed.ts', 'export {};\n');
    await scratch.commit('feat: a change in an image');
    const options = ['--base=HEAD~1', '--head=HEAD', '--graph=tasks.json'];
    const answer = await scratch.run('nx', ['affected', '-t', 'test', ...options]);
    expect(answer.exitCode, answer.all).toBe(0);
    const { tasks } = taskGraph.parse(JSON.parse(await scratch.read('tasks.json'))).tasks;
    await scratch.remove('tasks.json');
    expect(Object.keys(tasks)).toEqual(expect.arrayContaining(['consul-images:lint', 'consul-images:test']));
    expect(Object.keys(tasks)).not.toContain('consul-image-v2:build');
  });

  test('a change of the shared compiler settings selects every project that is built', async () => {
    await scratch.edit('tsconfig.base.json', (json) => {
      (json['compilerOptions'] as Record<string, unknown>)['noUnusedLocals'] = false;
    });
    await scratch.commit('build: change the settings');
    expect(await affectedByLastCommit()).toEqual(
      expect.arrayContaining(['bystander', 'local-cloud', 'rolling-upgrade']),
    );
  });

  test('a change of a document outside every package selects nothing', async () => {
    await scratch.write('docs/new.md', '# New\n');
    await scratch.commit('docs: a new page');
    expect(await affectedByLastCommit()).toEqual([]);
  });

  async function affectedByLastCommit(): Promise<string[]> {
    const answer = await scratch.run('nx', [
      'show',
      'projects',
      '--affected',
      '--base=HEAD~1',
      '--head=HEAD',
      '--json',
    ]);
    expect(answer.exitCode, answer.all).toBe(0);
    return z.array(z.string()).parse(JSON.parse(answer.stdout)).sort();
  }
});

/** Nx's task graph, as `--graph` writes it. */
const taskGraph = z.object({ tasks: z.object({ tasks: z.record(z.string(), z.unknown()) }) });

async function projectGraph(): Promise<z.infer<typeof graphSchema>['graph']> {
  const answer = await scratch.run('nx', ['graph', '--file=graph.json']);
  expect(answer.exitCode, answer.all).toBe(0);
  return graphSchema.parse(JSON.parse(await scratch.read('graph.json'))).graph;
}

async function addPackage(name: string, layer: string, dependency: string | undefined): Promise<void> {
  const manifest = {
    name: `@moult/${name}`,
    version: '0.0.0',
    nx: { name, tags: [layer], targets: { greet: { command: `echo greetings from ${name}` } } },
    dependencies: dependency === undefined ? {} : { [dependency]: '*' },
  };
  await scratch.write(`packages/${name}/package.json`, JSON.stringify(manifest));
}
