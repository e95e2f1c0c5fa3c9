import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { lintViolations } from './lint-sins.js';
import { type ScratchWorkspace, scratchWorkspace } from './scratch.js';

let scratch: ScratchWorkspace;

beforeAll(async () => {
  scratch = await scratchWorkspace();
});

afterAll(async () => {
  await scratch[Symbol.asyncDispose]();
});

const lintReport = z.array(
  z.object({
    filePath: z.string(),
    messages: z.array(z.object({ ruleId: z.string().nullable(), severity: z.number() })),
  }),
);

const oxlintReport = z.object({
  diagnostics: z.array(z.object({ filename: z.string(), code: z.string(), severity: z.string() })),
});

describe('lint refuses', () => {
  /** The violated rules by file, from linting each project separately and from linting all at once as `npm test` does. */
  const byTarget = new Map<string, string[]>();
  const atOnce = new Map<string, string[]>();

  const lint = async (
    files: readonly string[],
    folder: string,
    found: Map<string, string[]>,
  ): Promise<void> => {
    const answer = await scratch.run('eslint', ['--format=json', ...files], folder);
    for (const { filePath, messages } of lintReport.parse(JSON.parse(answer.stdout))) {
      const path = filePath.slice(scratch.root.length + 1);
      const errors = messages.filter(({ severity }) => severity === 2);
      const rules = errors.map(({ ruleId }) => ruleId ?? 'parse error');
      found.set(path, [...(found.get(path) ?? []), ...rules]);
    }
    const oxlint = await scratch.run('oxlint', ['--format=json', ...files], folder);
    for (const { filename, code, severity } of oxlintReport.parse(JSON.parse(oxlint.stdout)).diagnostics) {
      const path = join(folder, filename);
      if (severity === 'error') found.set(path, [...(found.get(path) ?? []), code]);
    }
  };

  beforeAll(async () => {
    for (const { path, text } of lintViolations) await scratch.write(path, text);
    // Reset Nx's cached project graph. Two of the lint rules read it, and a stale graph would miss the imports that this test added.
    await scratch.run('nx', ['reset', '--onlyWorkspaceData']);
    await scratch.run('nx', ['graph', '--file=graph.json']);
    const files = lintViolations.map(({ path }) => path);
    const projects = [...new Set(files.map((path) => path.split('/').slice(0, 2).join('/')))];
    await lint([...files, ...projects.map((project) => `${project}/package.json`)], '.', atOnce);
    for (const project of projects) {
      const mine = files.filter((path) => path.startsWith(`${project}/`));
      // Also lint from each project's own folder, because ESLint resolves some rules' file patterns relative to the working directory.
      await lint([...mine.map((path) => path.slice(project.length + 1)), 'package.json'], project, byTarget);
    }
  });

  test.each(lintViolations)('$sin', ({ path, rule }) => {
    const place = rule === '@nx/dependency-checks' ? 'packages/local-cloud/package.json' : path;
    expect(byTarget.get(place)).toContain(rule);
    expect(atOnce.get(place)).toContain(rule);
  });
});

const tidy: readonly [string, ...string[]] = ['tsx', 'tools/src/tidy/main.ts', '.'];
const soundness: readonly [string, ...string[]] = [
  'tsx',
  'tools/src/packed/main.ts',
  'packages/rolling-upgrade',
];

/** Violations that other tools must catch, each with the command that must fail and its expected output. */
const otherViolations: readonly {
  sin: string;
  plant: (scratch: ScratchWorkspace) => Promise<void>;
  command: readonly [string, ...string[]];
  says: RegExp;
}[] = [
  {
    sin: 'code that is not formatted',
    plant: (workspace) => workspace.write('packages/local-cloud/src/sin-format.ts', 'export   const a=1\n'),
    command: ['oxfmt', '--check', 'packages/local-cloud/src/sin-format.ts'],
    says: /sin-format/,
  },
  {
    sin: 'an enum',
    plant: (workspace) =>
      workspace.write('packages/rolling-upgrade/src/sin-enum.ts', 'export enum E { A }\n'),
    command: [
      'tsc',
      '--noEmit',
      '--pretty',
      'false',
      '--project',
      'packages/rolling-upgrade/tsconfig.lib.json',
    ],
    says: /sin-enum.*erasableSyntaxOnly/,
  },
  {
    sin: 'a use of process in the core',
    plant: (workspace) =>
      workspace.write(
        'packages/rolling-upgrade/src/sin-process.ts',
        'export const p: string = process.title;\n',
      ),
    command: [
      'tsc',
      '--noEmit',
      '--pretty',
      'false',
      '--project',
      'packages/rolling-upgrade/tsconfig.lib.json',
    ],
    says: /sin-process.*process/,
  },
  {
    sin: 'an unused export',
    plant: (workspace) => workspace.write('tools/src/tidy/sin-unused.ts', 'export const nobody = 1;\n'),
    command: ['knip'],
    says: /sin-unused/,
  },
  {
    sin: 'a dead link',
    plant: (workspace) => workspace.write('docs/sin.md', '[gone](gone.md)\n'),
    command: tidy,
    says: /docs\/sin\.md:1 {2}gone\.md: no such file/,
  },
  {
    sin: 'a file that outgrew its limit',
    plant: (workspace) => workspace.write('images/consul/sin-long.sh', 'true\n'.repeat(301)),
    command: tidy,
    says: /images\/consul\/sin-long\.sh:301 {2}301 lines/,
  },
  {
    sin: 'a name with a banned word',
    plant: (workspace) => workspace.write('e2e/src/sin-utils.ts', 'export {};\n'),
    command: tidy,
    says: /e2e\/src\/sin-utils\.ts:1 {2}"utils": say /,
  },
  {
    sin: 'a test that runs alone',
    // Assemble the call of a focused test at run time. Written out, it would make this file violate the rule under test.
    plant: (workspace) =>
      workspace.write('e2e/src/sin.test.ts', `${['test', 'only'].join('.')}('one', () => {});\n`),
    command: tidy,
    says: /e2e\/src\/sin\.test\.ts:1 {2}test\.only proves nothing/,
  },
  {
    sin: 'a campaign that quotes a message',
    plant: async (workspace) => {
      await workspace.write(
        'packages/cli/src/sin-said.ts',
        "export const said = 'The planted volume is gone.';\n",
      );
      await workspace.write(
        'infra/v2/src/sin.campaign.ts',
        "export const heard = 'planted volume is gone';\n",
      );
    },
    command: tidy,
    says: /infra\/v2\/src\/sin\.campaign\.ts:1 .* is a message of packages\/cli\/src\/sin-said\.ts/,
  },
  {
    sin: 'an absolute path of this machine',
    plant: (workspace) => workspace.write('docs/sin-place.md', `cd ${workspace.root}/docs\n`),
    command: tidy,
    says: /docs\/sin-place\.md:1 {2}an absolute path of this machine/,
  },
  {
    sin: 'project references out of step with the dependencies',
    plant: (workspace) =>
      workspace
        .write(
          'packages/sin/package.json',
          JSON.stringify({
            name: '@moult/sin',
            version: '0.0.0',
            dependencies: { '@moult/local-cloud': '*' },
          }),
        )
        .then(() =>
          workspace.write(
            'packages/sin/tsconfig.json',
            JSON.stringify({ extends: '../../tsconfig.base.json', files: [] }),
          ),
        ),
    command: ['nx', 'sync:check'],
    says: /out of sync/,
  },
  {
    sin: 'a published package whose entry does not exist',
    plant: (workspace) =>
      workspace.edit('packages/rolling-upgrade/package.json', (json) => {
        json['exports'] = { '.': './dist/absent.js' };
      }),
    command: soundness,
    says: /absent\.js/,
  },
  {
    sin: 'a published package with an entry that has no types',
    plant: async (workspace) => {
      await workspace.write('packages/rolling-upgrade/typed.js', 'export const a = 1;\n');
      await workspace.write('packages/rolling-upgrade/typed.d.ts', 'export declare const a: number;\n');
      await workspace.write('packages/rolling-upgrade/bare.js', 'export const b = 1;\n');
      await workspace.edit('packages/rolling-upgrade/package.json', (json) => {
        json['exports'] = { '.': { types: './typed.d.ts', default: './typed.js' }, './bare': './bare.js' };
        json['files'] = ['*.js', '*.d.ts'];
      });
    },
    command: soundness,
    says: /untyped|no types/i,
  },
  {
    sin: 'a published package without a types field',
    plant: (workspace) =>
      workspace.edit('packages/local-cloud/package.json', (json) => {
        delete json['types'];
      }),
    command: tidy,
    says: /packages\/local-cloud\/package\.json:1 {2}"types"/,
  },
];

describe('the build refuses', () => {
  // Remove the lint violations first, because one may mask another: importing node:fs brings in the types of `process`.
  beforeAll(async () => {
    for (const { path } of lintViolations) await scratch.remove(path);
  });

  const expectRefused = ({ all, exitCode }: { all: string; exitCode: number }, says: RegExp): void => {
    expect(all).toMatch(says);
    expect(exitCode).not.toBe(0);
  };

  // The repository checker `tidy` reports all violations at once, so these tests share one run of it.
  describe('through tidy', () => {
    const sins = otherViolations.filter(({ command }) => command === tidy);
    let answer: { all: string; exitCode: number };

    beforeAll(async () => {
      for (const { plant } of sins) await plant(scratch);
      answer = await scratch.run(tidy[0], tidy.slice(1));
    });

    test.each(sins)('$sin', ({ says }) => expectRefused(answer, says));
  });

  test.each(otherViolations.filter(({ command }) => command !== tidy))(
    '$sin',
    async ({ plant, command: [program, ...args], says }) => {
      await plant(scratch);
      expectRefused(await scratch.run(program, args), says);
    },
  );
});
