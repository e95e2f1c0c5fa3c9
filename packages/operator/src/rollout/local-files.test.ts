// @module-tag programs
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withAdoptedAccount } from '../adopted/cluster/account.js';
import { openAccountSession } from '../provisioned/session/open-session.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { stubAccount } from '../testing/stub-account.js';
import { account, testSession } from '../testing/test-session.js';
import { writeSecretFiles } from '../commands/connect/secret-files.js';
import { keepOutOfGit } from './local-files.js';
import { sayDetails } from '../messages/say-details.js';
import { ShortOutput } from '../messages/short-output.js';

let clone: string;

beforeEach(() => {
  clone = mkdtempSync(join(tmpdir(), 'moult-clone-'));
  git('init', '-q');
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(clone, { recursive: true });
});

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: clone, encoding: 'utf8', stdio: 'pipe' });
}

function write(...paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(clone, path)), { recursive: true });
    writeFileSync(join(clone, path), 'content');
  }
}

const listUntracked = (): string => git('ls-files', '--others', '--exclude-standard');

/** Opens and closes a session on `prod/consul`, and returns what it printed. */
async function openSessionIn(home: string): Promise<string> {
  const { frontend, said } = stubAccount(clone, new MemoryObjects());
  const { session } = testSession(account({}));
  await using _ = await openAccountSession({
    ...session,
    environment: {},
    frontend,
    say: frontend.say,
    home: join(clone, home),
  });
  return said.join('\n');
}

test.each(['.moult', 'state', '.'])(
  'a session keeps its files in %s out of Git, and no others',
  async (home) => {
    expect(await openSessionIn(home)).toBe('');
    write(`${home}/prod/consul/snapshots/a.snap`, 'moult.config.ts', 'prod/notes');
    expect(listUntracked()).toBe('moult.config.ts\nprod/notes\n');
  },
);

test('a command on adopted clusters keeps its files out of Git', async () => {
  const invocation = stubAccount(clone, new MemoryObjects());
  await withAdoptedAccount({ ...invocation, options: { cloud: 'aws', region: 'eu-central-1' } }, () =>
    Promise.resolve(0),
  );
  write('.moult/_adopted/kv/snapshots/a.db');
  expect(listUntracked()).toBe('');
});

test('credentials that were issued earlier are ignored, but no other folder with such a name', async () => {
  write(
    'prod-consul-shop/token',
    'prod-consul-shop/ca.pem',
    'prod-consul-docs/token',
    'prod-consul-docs/a.md',
  );
  await openSessionIn('.moult');
  expect(listUntracked()).toBe('prod-consul-docs/a.md\nprod-consul-docs/token\n');
});

test('the files that Git tracks already are named, with a command that ends that', async () => {
  write('.moult/prod/consul/snapshots/a.snap', 'prod-consul-shop/token', 'README.md');
  git('add', '-A');
  const said = await openSessionIn('.moult');
  expect(said).toContain('secrets: prod/consul/snapshots/a.snap\n');
  expect(said).toContain('secrets: token\n');
  for (const [, args = ''] of said.matchAll(/: git (.*)/g)) git(...args.split(' '));
  expect(git('ls-files')).toBe('README.md\n');
  expect(await openSessionIn('.moult')).toBe('');
});

test("a user's own rules stay unchanged", async () => {
  write('.moult/.gitignore');
  await openSessionIn('.moult');
  write('.moult/prod/consul/snapshots/a.snap');
  expect(readFileSync(join(clone, '.moult/.gitignore'), 'utf8')).toBe('content');
  expect(listUntracked()).toBe('.moult/.gitignore\n');
});

test.each([
  ['without Git', () => vi.stubEnv('PATH', '/nowhere'), []],
  ['outside a repository', () => rmSync(join(clone, '.git'), { recursive: true }), []],
  ['with a damaged index', () => write('.git/index'), [expect.stringContaining('cannot be checked')]],
])('a folder ignores itself %s', async (_, arrange, expected) => {
  write('.moult/a');
  arrange();
  const said: string[] = [];
  await keepOutOfGit((line) => void said.push(line), join(clone, '.moult'));
  expect(said).toEqual(expected);
  expect(existsSync(join(clone, '.moult/.gitignore'))).toBe(true);
});

test('the log of a short output, and the secrets of a tunnel, stay out of Git', async () => {
  const log = join(clone, '.moult/logs/apply.log');
  const shortOutput = new ShortOutput(log, { write: () => undefined }, join(clone, '.moult'));
  sayDetails(
    { say: (line) => shortOutput.write(line), frontend: { shortOutput } },
    ['a detail'],
    ['a summary'],
  );
  vi.stubEnv('TMPDIR', clone);
  await using _files = await writeSecretFiles(() => ({ token: 'secret' }));
  expect([existsSync(log), listUntracked()]).toEqual([true, '']);
});
