import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { PolicyDocument } from '@moult/aws/internal';
import { PermissionAudit } from '@moult/laboratory';
import { bundleMoult } from '@moult/tools';
import { execa } from 'execa';
import { expect } from 'vitest';
import { readPolicies } from './operator-policies.js';

const root = resolve(import.meta.dirname, '../../..');

/** The `moult` command of this checkout's build. */
export const builtMoult: string = join(root, 'packages/cli/dist/embedded-main.js');

/** The exit code and the combined output of a command. */
export interface Ended {
  readonly code: number | undefined;
  readonly said: string;
}

function hasText(chunk: Buffer, text: string | RegExp): boolean {
  return typeof text === 'string' ? chunk.includes(text) : text.test(chunk.toString());
}

/**
 * The repository of a team that has only installed Moult. Commands get none of the checkout's variables. In a laboratory, the AWS calls of
 * `moult` are compared with the policy of the definition that it ran with.
 */
export class TeamFolder implements AsyncDisposable {
  readonly path: string;
  /** Additional environment variables for every command that runs in this folder. */
  variables: Readonly<Record<string, string>> = {};
  readonly #moult: readonly [program: string, ...string[]];

  private constructor(path: string, moult?: readonly [program: string, ...string[]]) {
    this.path = path;
    this.#moult = moult ?? [join(path, 'node_modules/.bin/moult')];
  }

  /** Creates an empty project folder that runs `moult` from this checkout's build, which saves installing the package. */
  static async withCheckout(): Promise<TeamFolder> {
    return new TeamFolder(await mkdtemp(join(tmpdir(), 'moult-team-')), [process.execPath, builtMoult]);
  }

  /** Returns a view of this folder that starts `moult` with these arguments of Node.js. Only the original needs disposal. */
  withProgram(args: readonly string[]): TeamFolder {
    const other = new TeamFolder(this.path, [process.execPath, ...args]);
    other.variables = this.variables;
    return other;
  }

  /** Installs npm specifiers into an empty folder. */
  static async install(...specs: readonly string[]): Promise<TeamFolder> {
    const folder = new TeamFolder(await mkdtemp(join(tmpdir(), 'moult-team-')));
    await folder.write('package.json', '{ "private": true }\n');
    const { code, said } = await folder.run('npm', 'install', '--no-audit', '--no-fund', ...specs);
    expect(code, said).toBe(0);
    return folder;
  }

  /** Packs `@moult/moult` from the sources, and installs the tarball into an empty folder. */
  static async installPacked(): Promise<TeamFolder> {
    const folder = await mkdtemp(join(tmpdir(), 'moult-packed-'));
    try {
      await cp(join(root, 'packages/moult/package.json'), join(folder, 'package.json'));
      await bundleMoult(join(folder, 'dist'));
      const { stdout: tarball } = await execa('npm', ['pack', '--silent'], { cwd: folder });
      return await TeamFolder.install(join(folder, tarball));
    } finally {
      await rm(folder, { recursive: true });
    }
  }

  async run(program: string, ...args: readonly string[]): Promise<Ended> {
    const words = args.includes(builtMoult) ? args.slice(args.indexOf(builtMoult) + 1) : [];
    const variables = await this.authorize(words.join(' '));
    const { exitCode, all } = await this.#start(program, args, variables);
    return { code: exitCode, said: all };
  }

  /** Runs `moult`, and kills it as soon as it prints a text. */
  async killMoult(line: string, at: string | RegExp): Promise<void> {
    const [program, ...first] = this.#moult;
    const child = this.#start(program, [...first, ...line.split(' ')], await this.authorize(line));
    child.all.on('data', (chunk: Buffer) => {
      if (hasText(chunk, at)) child.kill('SIGKILL');
    });
    const { signal, all } = await child;
    expect(signal, `moult ${line}\n${all}`).toBe('SIGKILL');
  }

  /** Runs `moult`, injects a fault as soon as it prints a text, and expects the exit code. Returns the output. `interrupt` acts as Ctrl-C. */
  async disturbMoult(
    line: string,
    at: string | RegExp,
    inject: (interrupt: () => void) => Promise<void>,
    expected = 0,
  ): Promise<string> {
    const [program, ...first] = this.#moult;
    const child = this.#start(program, [...first, ...line.split(' ')], await this.authorize(line));
    let injected: Promise<void> | undefined;
    child.all.on('data', (chunk: Buffer) => {
      if (hasText(chunk, at)) injected ??= inject(() => void child.kill('SIGINT'));
    });
    const { exitCode, all } = await child;
    await injected;
    expect([exitCode, injected !== undefined], `moult ${line}\n${all}`).toEqual([expected, true]);
    return all;
  }

  /** The environment variables for a command line of `moult`, with a key that has only the policies for that command, and `more`. */
  async authorize(
    line: string,
    ...more: readonly PolicyDocument[]
  ): Promise<Readonly<Record<string, string>>> {
    const audit = PermissionAudit.find(this.variables);
    if (audit === undefined) return this.variables;
    const words = line.split(' ');
    const policies = await this.readPolicies(line);
    return {
      ...this.variables,
      ...(policies && audit.issueKey(words.slice(0, 2).join(' '), [...policies, ...more])),
    };
  }

  /** The policies that the manual prescribes for a command line of `moult`. Null if it needs an administrator. */
  readPolicies(line: string): Promise<readonly PolicyDocument[] | null> {
    return readPolicies(this.path, line.split(' '), (args) =>
      this.#start(process.execPath, [builtMoult, ...args]),
    );
  }

  #start(program: string, args: readonly string[], variables = this.variables) {
    const { PATH, HOME } = process.env;
    const env = { PATH, HOME, MOULT_VERBOSE: '1', ...variables };
    return execa(program, args, {
      cwd: this.path,
      env,
      extendEnv: false,
      reject: false,
      all: true,
      stdin: 'ignore',
    });
  }

  /** Runs `moult`, expects the exit code, and returns the output. */
  async moult(line: string, expected = 0): Promise<string> {
    const [program, ...first] = this.#moult;
    const variables = await this.authorize(line);
    const { exitCode: code, all: said } = await this.#start(
      program,
      [...first, ...line.split(' ')],
      variables,
    );
    expect(code, `moult ${line}\n${said}`).toBe(expected);
    return said;
  }

  typeCheck(): Promise<Ended> {
    const tsc = join(root, 'node_modules/typescript/bin/tsc');
    return this.run(process.execPath, tsc, '--noEmit', '--strict', '--module', 'nodenext', 'moult.config.ts');
  }

  write(name: string, text: string): Promise<void> {
    return writeFile(join(this.path, name), text);
  }

  /** Replaces text in `moult.config.ts`. */
  async edit(from: string, to: string): Promise<void> {
    const text = await readFile(join(this.path, 'moult.config.ts'), 'utf8');
    expect(text).toContain(from);
    await this.write('moult.config.ts', text.replace(from, to));
  }

  /** Removes the size that `init etcd` gives `prod`, which then inherits the cluster's. */
  removeProductionSize(): Promise<void> {
    return this.edit("instanceType: 'm7i.large', volume: { sizeGiB: 40 }, ", '');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.path, { recursive: true, force: true });
  }
}

/**
 * Runs a new user's first steps: `init`, a type check, edits to the definition (an extra file, a service setting and tags), and a
 * rehearsal.
 */
export async function firstSteps(team: TeamFolder): Promise<void> {
  await team.moult('init etcd --name orders --service-version 3.5.16');
  expect(await team.typeCheck()).toEqual({ code: 0, said: '' });
  await team.removeProductionSize();
  await team.edit('nodes: 3', "nodes: 'three'");
  expect((await team.typeCheck()).said).toContain("Type 'string' is not assignable");
  await team.write('motd', 'orders: ask the payments team\n');
  await team.edit("version: '3.5.16'", "version: '3.5.16', settings: { 'quota-backend-bytes': 536870912 }");
  await team.edit(
    "nodes: 'three',",
    `image: { files: [{ from: 'motd', to: '/etc/motd' }] },
  tags: { team: 'payments' },
  volume: { sizeGiB: 1 },`,
  );
  expect(await team.typeCheck()).toEqual({ code: 0, said: '' });
  expect(await team.moult('rehearse')).toContain('PASSED');
}
