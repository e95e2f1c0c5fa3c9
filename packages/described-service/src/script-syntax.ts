import { execFile } from 'node:child_process';
import { basename, posix } from 'node:path';
import type { LoadedDescription } from './format/load.js';
import { isScriptPlace } from './format/script-files.js';

/** The findings about a description's scripts, each as `FILE: KEY: MESSAGE`. */
export interface SyntaxFindings {
  readonly errors: readonly string[];
  /** The scripts whose syntax is unknown. */
  readonly unchecked: readonly string[];
}

interface Script {
  readonly key: string;
  readonly text: string;
  /** The name of its program, without a folder. */
  readonly interpreter: string;
}

type CommandLine = readonly [program: string, ...args: string[]];

const compilePython = `import sys
try:
    compile(sys.stdin.buffer.read(), 'script', 'exec')
except SyntaxError as error:
    sys.exit(f'line {error.lineno}: {error.msg}')`;

/**
 * The commands that parse a script on their standard input, of which the first installed one is used. Debian's `sh` is dash.
 *
 * Safety rule: no script runs on this machine. So its first line only selects an entry here, and Perl has none, because `perl -c` runs code.
 */
const parsers: readonly (readonly [interpreter: RegExp, ...commands: CommandLine[]])[] = [
  [/^(da)?sh$/, ['dash', '-n'], ['sh', '-n']],
  // Without being run, a script cannot enable the extended patterns that it uses.
  [/^bash$/, ['bash', '--norc', '-O', 'extglob', '-n']],
  [/^python(3[\d.]*)?$/, ['python3', '-I', '-W', 'ignore', '-c', compilePython]],
];

/** Parsing takes milliseconds, unless the machine is overloaded (ms). */
const deadlineMs = 20_000;

/** Checks the syntax of a description's scripts with this machine's interpreters, which are searched in `path`. It runs none of them. */
export async function checkScriptSyntax(
  loaded: LoadedDescription,
  path: string | undefined,
): Promise<SyntaxFindings> {
  const findings = { errors: [] as string[], unchecked: [] as string[] };
  for (const script of listScripts(loaded.description, [])) {
    const result = await parseScript(script, path);
    if (result !== null)
      findings[result.kind].push(`${basename(loaded.path)}: ${script.key}: ${result.message}`);
  }
  return findings;
}

/** Lists the scripts at or below a key, including the text of a command `[sh, -c, TEXT]`. */
function listScripts(value: unknown, at: readonly string[]): readonly Script[] {
  const key = at.join('.');
  if (typeof value === 'string') {
    const interpreter = isScriptPlace(at) ? findInterpreter(value, at) : undefined;
    return interpreter === undefined ? [] : [{ key, text: value, interpreter }];
  }
  if (Array.isArray(value) && at.at(-1) === 'run') {
    const [program, option, text] = value.map(String);
    const interpreter = posix.basename(program ?? '');
    return option === '-c' && text !== undefined && /^(sh|bash|dash|python3)$/.test(interpreter)
      ? [{ key, text, interpreter }]
      : [];
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, one]) => listScripts(one, [...at, name]));
}

/** Undefined for a text that is no script, such as a list of archives or a configuration file. */
function findInterpreter(text: string, at: readonly string[]): string | undefined {
  const [, line] = /^#!(.*)/.exec(text) ?? [];
  const words = line
    ?.trim()
    .split(/\s+/)
    .map((word) => posix.basename(word));
  if (words !== undefined) return words.find((word) => word !== 'env' && !/^-|=/.test(word)) ?? 'env';
  const [section, part] = at;
  if (section !== 'create' || (part !== 'files' && part !== 'versions')) return 'sh';
  // Another script may load a shell library, so only its first line can say whether it needs bash.
  return at.at(-1)?.endsWith('.py') === true ? 'python3' : undefined;
}

interface Finding {
  readonly kind: keyof SyntaxFindings;
  readonly message: string;
}

/** Null if the script is valid. */
async function parseScript({ text, interpreter }: Script, path: string | undefined): Promise<Finding | null> {
  const [, ...commands] = parsers.find(([pattern]) => pattern.test(interpreter)) ?? [];
  for (const command of commands) {
    const { code, stderr } = await runParser(command, text, path);
    if (code === 0) return null;
    if (code === 'ENOENT') continue;
    const [program] = command;
    if (typeof code !== 'number') return { kind: 'unchecked', message: `${program} did not finish` };
    const [first = ''] = stderr.trim().split('\n');
    const message = first.replace(/^\S+: (?:line )?(\d+): /, 'line $1: ');
    return { kind: 'errors', message: `${message} (according to ${program} on this machine)` };
  }
  const message =
    commands.length === 0 ? `Moult cannot check ${interpreter}` : `${interpreter} is not installed here`;
  return { kind: 'unchecked', message };
}

/** The parser gets no other variable, because some of them make an interpreter load a file. */
function runParser(
  [program, ...args]: CommandLine,
  text: string,
  path: string | undefined,
): Promise<{ readonly code: unknown; readonly stderr: string }> {
  return new Promise((resolve) => {
    const options = { env: { PATH: path }, timeout: deadlineMs };
    const child = execFile(program, args, options, (error, _, stderr) =>
      resolve({ code: error === null ? 0 : error.code, stderr }),
    );
    // A parser may exit at the first error, before it has read the rest.
    child.stdin?.on('error', () => undefined).end(text);
  });
}
