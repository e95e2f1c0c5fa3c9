import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { readChange } from './read-change.js';
import { type Change, minutesForChange, minutesForRest, selectSuites, type Selection } from './selection.js';
import { isCore, minutesOf } from './suite-table.js';
import { readSuites, type Suite } from './suites.js';

let folder: string;

/** The suites that there are: what is said of any change holds for this checkout. */
let suites: readonly Suite[];
beforeAll(async () => {
  suites = await readSuites(resolve(import.meta.dirname, '../../..'));
});

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-selection-'));
});

afterEach(async () => {
  vi.useRealTimers();
  await rm(folder, { recursive: true, force: true });
});

const git = async (cwd: string, ...args: string[]): Promise<string> => {
  const person = ['-c', 'user.name=x', '-c', 'user.email=x@localhost', '-c', 'commit.gpgsign=false'];
  return (await execa('git', [...person, ...args], { cwd })).stdout;
};

/** A repository of so many commits. */
async function repository(commits: number): Promise<string> {
  const origin = join(folder, 'origin');
  await git(folder, 'init', '--quiet', origin);
  for (let at = 0; at < commits; at += 1) {
    await writeFile(join(origin, 'file'), String(at));
    await git(origin, 'add', '.');
    await git(origin, 'commit', '--quiet', '-m', `change ${String(at)}`);
  }
  return origin;
}

async function clone(origin: string, name: string, ...how: string[]): Promise<string> {
  await git(folder, 'clone', '--quiet', ...how, `file://${origin}`, name);
  return join(folder, name);
}

test('one commit chooses the same tests on two dates and in two clones', async () => {
  const origin = await repository(3);
  const chosenOn = async (now: string, name: string): Promise<Selection> => {
    vi.useFakeTimers({ now: new Date(now), toFake: ['Date'] });
    const root = await clone(origin, name);
    const change = await readChange(root, undefined, async () => Promise.resolve(['cli', 'aws']));
    return selectSuites(suites, change);
  };
  const one = await chosenOn('2026-01-01T23:59:59Z', 'one');
  expect(one.chosen).toContain('packages/cli/src/terraform/terraform.int.test.ts');
  expect(await chosenOn('2027-06-15T12:00:00Z', 'two')).toEqual(one);
});

test('a change is compared with its first parent, or with the commit that is named', async () => {
  const root = await repository(3);
  const bases: string[] = [];
  const affected = async (_: string, base: string): Promise<readonly string[]> => {
    bases.push(base);
    return Promise.resolve([]);
  };
  await readChange(root, undefined, affected);
  await readChange(root, 'HEAD~2', affected);
  expect(bases).toEqual([await git(root, 'rev-parse', 'HEAD~1'), await git(root, 'rev-parse', 'HEAD~2')]);
  await expect(readChange(root, 'v9', affected)).rejects.toThrow('git knows no commit v9');
});

test('what others have landed on the branch that is named is no part of a change', async () => {
  const root = await repository(1);
  await git(root, 'branch', 'main-of-others');
  await writeFile(join(root, 'own'), 'mine');
  await git(root, 'add', '.');
  await git(root, 'commit', '--quiet', '-m', 'own');
  await git(root, 'switch', '--quiet', 'main-of-others');
  await writeFile(join(root, 'theirs'), 'theirs');
  await git(root, 'add', '.');
  await git(root, 'commit', '--quiet', '-m', 'theirs');
  await git(root, 'switch', '--quiet', '-');
  const change = await readChange(root, 'main-of-others', async () => Promise.resolve([]));
  expect(change).toMatchObject({ files: ['own'] });
});

test('a change of pages alone runs no project’s tests whole', async () => {
  const root = await repository(2);
  const affected = async (): Promise<readonly string[]> => Promise.resolve(['aws']);
  const projectsOf = async (): Promise<unknown> => readChange(root, 'HEAD', affected);
  await writeFile(join(root, 'page.md'), 'for people');
  expect(await projectsOf()).toMatchObject({ files: [], pages: ['page.md'], projects: [] });
  await writeFile(join(root, 'file'), 'for programs');
  expect(await projectsOf()).toMatchObject({ files: ['file'], projects: ['aws'] });
});

test('without a parent, and without git, the core runs and the output says why', async () => {
  const shallow = await clone(await repository(2), 'shallow', '--depth=1');
  const noParent = selectSuites(suites, await readChange(shallow));
  expect(noParent.chosen).toEqual(suites.map(({ file }) => file).filter(isCore));
  expect(noParent.says).toContain('no parent of this commit');
  expect(selectSuites(suites, await readChange(folder)).says).toContain('no git checkout');
});

/** Hashes of trees, as many as a shared repository has in some weeks. */
const trees = Array.from({ length: 256 }, (_, at) => (at * 0x1_00_00_01).toString(16).padStart(40, '0'));

/** A change of one file in these folders, on which every project depends. */
const changeOf = (folders: readonly string[], tree = 'abc'): Change => ({
  tree,
  base: 'main',
  pages: [],
  files: folders.map((one) => `${one}/src/index.ts`),
  projects: folders.length === 0 ? [] : suites.map(({ project }) => project),
});

const minutesIn = (files: readonly string[]): number =>
  files.filter((file) => !isCore(file)).reduce((total, file) => total + minutesOf(file), 0);

test('all suites of a project run after a change of its own files; of e2e, whose suites run alone, three beside the core', () => {
  for (const folder of new Set(suites.map((suite) => suite.folder))) {
    const own = suites.map(({ file }) => file).filter((file) => file.startsWith(`${folder}/`));
    const running = selectSuites(suites, changeOf([folder])).chosen.filter((file) => own.includes(file));
    if (folder === 'e2e') expect(running.filter((file) => !isCore(file))).toHaveLength(3);
    else expect(running).toEqual(own);
  }
});

/** The last suite of each kind may need more than is left. */
const longest = 16;

test('a change on which everything depends gets no more than its time, nor does one that touches everything', () => {
  const everything = [...new Set(suites.map((suite) => suite.folder))];
  for (const folders of [
    ['packages/rolling-upgrade'],
    ['packages/aws'],
    ['packages/local-cloud'],
    everything,
  ])
    for (const tree of trees) {
      const minutes = minutesIn(selectSuites(suites, changeOf(folders, tree)).chosen);
      expect(minutes).toBeGreaterThanOrEqual(minutesForChange);
      expect(minutes).toBeLessThan(minutesForChange + minutesForRest + 2 * longest);
    }
});

test('a suite that a change edits runs, however much else it touches', () => {
  const everything = changeOf([...new Set(suites.map((suite) => suite.folder))]);
  for (const { file } of suites)
    expect(selectSuites(suites, { ...everything, files: [...everything.files, file] }).chosen).toContain(
      file,
    );
});

test('every suite gets its turn, whether a change has a bearing on it or not', () => {
  for (const folders of [[], ['packages/rolling-upgrade']]) {
    const chosen = trees.flatMap((tree) => selectSuites(suites, changeOf(folders, tree)).chosen);
    expect(suites.filter(({ file }) => !chosen.includes(file))).toEqual([]);
  }
});

test('it is said which suites run, and each that does not by its name', () => {
  const of = (file: string, project: string): Suite => ({
    file,
    folder: file.split('/src/')[0] ?? '',
    project,
  });
  const some = [
    of('e2e/src/rehearse.int.test.ts', 'e2e'),
    of('packages/aws/src/swap.int.test.ts', 'aws'),
    ...['a', 'b', 'c', 'd'].map((name) => of(`e2e/src/adopted/${name}.int.test.ts`, 'e2e')),
  ];
  const { says, leftOut } = selectSuites(some, {
    tree: 'abc',
    base: 'main',
    pages: [],
    files: ['packages/aws/src/index.ts'],
    projects: ['aws', 'e2e'],
  });
  const [left] = leftOut;
  expect(leftOut).toHaveLength(1);
  expect(says.split('\n')).toEqual([
    'Integration suites for what differs from main:',
    '    1 of   1 the core',
    '    1 of   1 of the projects that it touches',
    '    3 of   4 of the projects that depend on them',
    '    0 of   0 of all others',
    'Left out (npm test -- --whole runs them too):',
    `  e2e: ${left?.slice('e2e/src/'.length, -'.int.test.ts'.length) ?? ''}`,
  ]);
});

test('a suite that types the commands of a page runs whenever that page changes', () => {
  const runs = (pages: readonly string[]) => (tree: string) =>
    selectSuites(suites, { tree, base: 'main', files: [], pages, projects: [] }).chosen.includes(
      'infra/v2/src/readme.int.test.ts',
    );
  expect(trees.every(runs(['README.md']))).toBe(true);
  expect(trees.every(runs(['docs/benchmarks.md']))).toBe(false);
});
