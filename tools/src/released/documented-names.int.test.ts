import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { glob } from 'tinyglobby';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { listEntryPoints } from '../tidy/entry-points.js';
import { listPublicFolders } from '../release/public-folders.js';
import type { SourceFile } from '../tidy/rule.js';
import { installPacked } from '../workspace/install-packed.js';
import { root } from './baseline.js';
import { extractCommit } from './checkout.js';
import {
  type CommandLine,
  extractCommandLines,
  extractFlags,
  extractVariables,
  findUnknownWords,
} from './documented-commands.js';
import { exampleContext, extractExamples, importDocumentedNames } from './documented-programs.js';

/** Programs that follow the user documents of this commit keep working. */
const commit = '653ffbfd';
const userDocuments =
  /^(README|docs\/(?!design\/|benchmarks).*|(images|infra|packages)\/(?!rehearsal|site|laboratory|member-fixture)[^/]+\/README)\.md$/;

const folder = await mkdtemp(join(tmpdir(), 'moult-documented-'));
const project = join(folder, 'project');
const bundle = join(project, 'node_modules/@moult/moult/dist');
let released: readonly SourceFile[];
let pages: readonly SourceFile[];

async function readFiles(cwd: string, patterns: readonly string[]): Promise<readonly SourceFile[]> {
  const files = [];
  // The order of a glob's results varies between runs.
  for (const path of (await glob(patterns, { cwd })).toSorted())
    files.push({ path, text: await readFile(join(cwd, path), 'utf8') });
  return files;
}

beforeAll(async () => {
  await extractCommit(root, commit, join(folder, commit));
  released = await readFiles(join(folder, commit), [
    '**/*.md',
    '{images,infra,packages}/**/{package.json,*.ts}',
  ]);
  pages = released.filter(({ path }) => userDocuments.test(path));
  await mkdir(project);
  await writeFile(join(project, 'package.json'), JSON.stringify({ type: 'module' }));
  await installPacked(root, await listPublicFolders(root), project, ['@types/node', 'vitest']);
  // An installation from git has the same bundle under this name.
  await symlink('moult', join(project, 'node_modules/@moult/source'));
});
afterAll(() => rm(folder, { recursive: true }));

/** Type-checks modules against the packed packages, and returns the compiler's errors. */
async function compile(modules: readonly SourceFile[]): Promise<readonly string[]> {
  const cwd = await mkdtemp(join(project, 'modules-'));
  const compilerOptions = {
    strict: true,
    module: 'nodenext',
    target: 'esnext',
    types: ['node'],
    skipLibCheck: true,
    noEmit: true,
  };
  await writeFile(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  for (const { path, text } of [...modules, { path: 'context.d.ts', text: exampleContext }])
    await writeFile(join(cwd, path), text);
  const { all } = await execa('tsc', {
    cwd,
    preferLocal: true,
    localDir: root,
    all: true,
    lines: true,
    reject: false,
  });
  return all;
}

const helpTexts = new Map<string, string>();

async function readHelp(command: CommandLine): Promise<string> {
  const args = command.length === 0 ? ['help', 'all'] : [...command, '--help'];
  const help =
    helpTexts.get(args.join(' ')) ??
    (await execa(process.execPath, [join(bundle, 'main.js'), ...args], { cwd: project })).stdout;
  helpTexts.set(args.join(' '), help);
  // The headings of `help all` are merged into the one list that Commander's help texts have.
  return command.length === 0 ? `Commands:\n${help.match(/^ {2}.*/gm)?.join('\n') ?? ''}\n` : help;
}

async function findUnknownCommands(lines: readonly CommandLine[]): Promise<readonly string[]> {
  const unknown = new Set<string>();
  for (const line of lines) for (const word of await findUnknownWords(line, readHelp)) unknown.add(word);
  return [...unknown];
}

/** Reads the help texts of a command and of all commands below it. */
async function readAllHelp(command: CommandLine = []): Promise<string> {
  let all = await readHelp(command);
  const list = /^Commands:$[^]*?(\n\n|$(?!\n))/m.exec(all)?.[0] ?? '';
  for (const name of list.match(/(?<=^ {2})[a-z][\w-]*/gm) ?? []) {
    // All releases have the same commands.
    const isRepeated = name === 'help' || /^infra-(?!v2$|setup$)/.test(name);
    if (!isRepeated) all += await readAllHelp([...command, name]);
  }
  return all;
}

async function findUnknownFlags(flags: readonly string[]): Promise<readonly string[]> {
  const known = new Set((await readAllHelp()).match(/(?<=^ {2}(?:-\w, )?)--[a-z-]+/gm));
  return flags.filter((flag) => !known.has(flag));
}

async function findUnknownVariables(names: readonly string[]): Promise<readonly string[]> {
  const programs = [...(await readFiles(bundle, ['**'])), ...(await readFiles(root, ['infra/run']))];
  const known = new Set(extractVariables(programs));
  return names.filter((name) => !known.has(name));
}

describe(`the packed packages keep what the user documents of ${commit} show`, () => {
  test('every example compiles', async () => {
    const examples = extractExamples(pages);
    expect(examples).toHaveLength(46);
    expect(await compile(examples)).toEqual([]);
  });

  test('every public name is exported', async () => {
    const entries = listEntryPoints(released);
    expect(entries.flatMap(({ documented = [] }) => documented)).toHaveLength(289);
    expect(await compile(importDocumentedNames(entries))).toEqual([]);
  });

  test('every command and flag exists', async () => {
    const lines = extractCommandLines(pages);
    expect(lines).toHaveLength(505);
    expect(await findUnknownCommands(lines)).toEqual([]);
  });

  test('every flag that stands alone exists in some command', async () => {
    const flags = extractFlags(pages);
    expect(flags).toHaveLength(115);
    // These two belong to sudo and pg_basebackup.
    expect(await findUnknownFlags(flags)).toEqual(['--preserve-env', '--no-slot']);
  });

  test('every variable of the reference is still used', async () => {
    const names = extractVariables(pages.filter(({ path }) => path.startsWith('docs/reference/')));
    expect(names).toHaveLength(69);
    expect(await findUnknownVariables(names)).toEqual([]);
  });
});

test('control: the checks report a page that shows what Moult lacks', async () => {
  const text = [
    "```ts\nimport { Klaster } from '@moult/moult';\n```",
    '```ts\nenvironments: { prod: { nodez: 5 } },\n```',
    '`moult aply prod`, `moult cluster upgrad kv`, `moult access prod isue a`, `moult plan prod --ou plan.json`, `--evnts` and `MOULT_REGIN`',
  ].join('\n');
  const planted = [{ path: 'planted.md', text }];
  const entry = { specifier: '@moult/aws', readme: '', exports: [], documented: ['dail', 'NodeSite'] };

  const errors = await compile([...extractExamples(planted), ...importDocumentedNames([entry])]);
  for (const name of ['Klaster', 'nodez', 'dail', 'NodeSite'])
    expect(errors.join('\n')).toContain(`'${name}'`);
  expect(await findUnknownCommands(extractCommandLines(planted))).toEqual([
    'aply',
    'cluster upgrad',
    'access isue',
    'plan --ou',
  ]);
  expect(await findUnknownFlags(extractFlags(planted))).toEqual(['--evnts']);
  expect(await findUnknownVariables(extractVariables(planted))).toEqual(['MOULT_REGIN']);
});
