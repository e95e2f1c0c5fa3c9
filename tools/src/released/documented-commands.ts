import type { SourceFile } from '../tidy/rule.js';

/** The arguments of one documented use of `moult`. */
export type CommandLine = readonly string[];

/** The words that precede the commands of each generated list in the reference. */
const listPrefixes: Readonly<Record<string, CommandLine>> = { release: ['infra-v2'] };

const verbCommands = ['access', 'backup'];

/** Lists the uses of `moult` in these pages: command lines, the lists of the reference, and the table of settings. */
export function extractCommandLines(pages: readonly SourceFile[]): readonly CommandLine[] {
  return pages.flatMap(({ text }) => [
    ...extractExamples(text),
    ...extractLists(text),
    ...extractSettings(text),
  ]);
}

function extractExamples(text: string): readonly CommandLine[] {
  // A command line ends with its code span, at a shell operator or comment, or where the arguments of another program begin.
  const lines = text.matchAll(
    /(?:npx |`|npx @moult\/)(?:moult |(?=\w+-(?:probe|checker|cloud) ))([a-z].*?)(?=$|`| -- | [|&#>;]|\s{2})/gm,
  );
  return [...lines].map(([, line = '']) => line.split(' '));
}

function extractLists(text: string): readonly CommandLine[] {
  return [...text.matchAll(/<!-- (\w+):begin -->([^]*?)<!-- \1:end -->/g)].flatMap(
    ([, name = '', list = '']) =>
      list
        .split(/^- \*\*`/m)
        .slice(1)
        .map((item) => [
          ...(listPrefixes[name] ?? []),
          ...item.slice(0, item.indexOf('`')).split(' '),
          ...[...item.matchAll(/^ {2}- `([^`]+)`/gm)].flatMap(([, flags = '']) => flags.split(/,? /)),
        ]),
  );
}

function extractSettings(text: string): readonly CommandLine[] {
  const rows = text.matchAll(/^\| `\w+` +\| `(--[a-z-]+)` +\|/gm);
  return [...rows].map(([, flag = '']) => ['infra-v2', 'upgrade', flag]);
}

/** Lists the commands and flags of a command line that `moult` lacks. `readHelp` returns the help text of a command. */
export async function findUnknownWords(
  line: CommandLine,
  readHelp: (command: CommandLine) => Promise<string>,
): Promise<readonly string[]> {
  const command: string[] = [];
  let help = await readHelp(command);
  for (const word of line) {
    const subcommands = help.split(/^Commands:$/m)[1];
    // Flags, placeholders in capitals, and the operands of a command end its name.
    if (subcommands === undefined || !/^[a-z][a-z0-9-]*$/.test(word) || word === 'help') break;
    command.push(word);
    if (!new RegExp(`^ {2}${word}\\s`, 'm').test(subcommands)) return [command.join(' ')];
    help = await readHelp(command);
  }
  return /^Commands:$/m.test(help) ? [] : findUnknownArguments(line, command, help);
}

function findUnknownArguments(line: CommandLine, command: CommandLine, help: string): readonly string[] {
  // Some commands take a verb after their environment, which the help text of their operands names.
  const verb = verbCommands.includes(command.join(' ')) ? line[command.length + 1] : undefined;
  const operands = /^Arguments:$[^]*?\n\n/m.exec(help)?.[0] ?? '';
  if (/^[a-z]+$/.test(verb ?? '') && !operands.split(/\W+/).includes(verb ?? ''))
    return [`${command.join(' ')} ${verb ?? ''}`];
  const flags = line.flatMap((word) => /^\[?(--?[a-z][a-z-]*)/.exec(word)?.[1] ?? []);
  return flags
    .filter((flag) => !new RegExp(`^ {2}(-\\w, )?${flag}[\\s,]`, 'm').test(help))
    .map((flag) => `${command.join(' ')} ${flag}`);
}

/** Lists Moult's environment variables in these pages. */
export function extractVariables(pages: readonly SourceFile[]): readonly string[] {
  return [...new Set(pages.flatMap(({ text }) => text.match(/\bMOULT_[A-Z0-9_]*[A-Z0-9]\b/g) ?? []))];
}

/** Lists the flags that these pages name without a command, at the start of a code span. */
export function extractFlags(pages: readonly SourceFile[]): readonly string[] {
  return [...new Set(pages.flatMap(({ text }) => text.match(/(?<=`)--[a-z][a-z-]*(?=[` =])/g) ?? []))];
}
