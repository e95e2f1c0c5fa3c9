/**
 * Prints the commands of a checkout as JSON, which `commands.ts` reads. Each program is started from its source and stopped
 * where it reads its command line: by then it has said what it would accept.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { globSync } from 'tinyglobby';
import { z } from 'zod';
import type { CommandOption } from './commands.js';

/** An option or an argument, as far as Commander tells of it. */
interface Described {
  readonly description: string;
  readonly required: boolean;
  readonly variadic: boolean;
  readonly defaultValue?: unknown;
  readonly argChoices?: readonly string[];
}

interface DescribedOption extends Described {
  readonly long?: string;
  readonly short?: string;
  readonly optional: boolean;
  readonly mandatory: boolean;
  readonly envVar?: string;
}

interface Program {
  name(): string;
  aliases(): readonly string[];
  readonly commands: readonly Program[];
  readonly options: readonly DescribedOption[];
  readonly registeredArguments: readonly Described[];
}

/** Packages may have Commander in versions of their own. */
interface Commander {
  readonly Command: { readonly prototype: Record<'parse' | 'parseAsync', (this: Program) => never> };
  readonly CommanderError: new (exitCode: number, code: string, message: string) => Error;
}

const manifestSchema = z.object({ bin: z.record(z.string(), z.string()).default({}) });

/** What a program is stopped with, as the code of Commander's error. */
const stopped = 'moult.stopped';

const root = resolve(process.argv[2] ?? '.');
const read: Record<string, Readonly<Record<string, CommandOption>>> = {};
const manifests = globSync('{packages,infra,e2e}/{*/,}package.json', { cwd: root, absolute: true });

const copies = new Set(manifests.flatMap((manifest) => commanderOf(manifest)));
for (const copy of copies) stopAtCommandLine(createRequire(copy)(copy) as Commander);
const mains = manifests.flatMap((manifest) => {
  const { bin } = manifestSchema.parse(JSON.parse(readFileSync(manifest, 'utf8')));
  return Object.values(bin).map((file) =>
    join(dirname(manifest), file.replace('dist/', 'src/').replace(/\.js$/, '.ts')),
  );
});
for (const main of [...mains.sort(), join(root, 'e2e/src/rehearse/main.ts')]) await start(main);
// It loads these commands only where one of them is typed.
await start(join(root, 'packages/cli/src/main.ts'), 'image');
process.exitCode = 0;
process.stdout.write(JSON.stringify(read));

/** Most answer with an exit code; one that does not is stopped all the same. What is typed for all is a command of none. */
async function start(main: string, typed?: string): Promise<void> {
  process.argv.splice(2, Infinity, typed ?? root);
  const { href } = pathToFileURL(main);
  await import(typed === undefined ? href : `${href}?${typed}`).catch((error: unknown) => {
    if (!(error instanceof Error && 'code' in error && error.code === stopped)) throw error;
  });
}

function commanderOf(manifest: string): string[] {
  try {
    return [createRequire(manifest).resolve('commander')];
  } catch {
    return [];
  }
}

function stopAtCommandLine({ Command, CommanderError }: Commander): void {
  const stop = function (this: Program): never {
    note(this, this.name());
    throw new CommanderError(0, stopped, 'its commands are known');
  };
  Command.prototype.parse = stop;
  Command.prototype.parseAsync = stop;
}

/** Notes what a program accepts, and each of its commands, by the words that are typed. */
function note(program: Program, typed: string): void {
  const options = program.options.map((one): [string, CommandOption] => {
    const takes = one.variadic ? 'several' : one.required ? 'one' : one.optional ? 'at most one' : 'nothing';
    const name = one.long ?? one.short ?? '';
    return [
      name,
      { takes, ...valuesOf(one), mandatory: one.mandatory || undefined, variables: variablesOf(one) },
    ];
  });
  const given = program.registeredArguments.map((one, at): [string, CommandOption] => {
    const takes = one.variadic ? 'several' : 'one';
    return [`argument ${String(at + 1)}`, { takes, ...valuesOf(one), mandatory: one.required || undefined }];
  });
  // Two packages have a program named `moult`: keep the flags of both.
  const flags = Object.entries(read[typed] ?? {}).filter(([name]) => name.startsWith('-'));
  read[typed] = Object.fromEntries([...flags, ...options, ...given]);
  for (const sub of program.commands) {
    for (const name of [sub.name(), ...sub.aliases()]) note(sub, `${typed} ${name}`);
  }
}

function valuesOf({ defaultValue, argChoices }: Described): Pick<CommandOption, 'default' | 'choices'> {
  return { default: defaultValue as CommandOption['default'], choices: argChoices && [...argChoices] };
}

/** Commander's own, and those that the help text names because the program reads them itself. */
function variablesOf({ envVar, description }: DescribedOption): string[] | undefined {
  const named = description.match(/\b(?:ENV|[A-Z]+(?:_[A-Z]+)+)\b/g) ?? [];
  const all = [...(envVar === undefined ? [] : [envVar]), ...named];
  return all.length === 0 ? undefined : all;
}
