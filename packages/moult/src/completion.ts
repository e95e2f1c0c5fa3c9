import type { Program } from './programs.js';

const bash = `_moult() {
  local IFS=$'\\n'
  COMPREPLY=($(moult completion --words "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _moult moult
`;

/** The completion script of each shell. */
export const scripts: Readonly<Record<string, string>> = {
  bash,
  zsh: `autoload -U +X compinit bashcompinit && compinit && bashcompinit\n${bash}`,
};

/**
 * The completions of the last word. `ask` runs `moult` with arguments and returns its output, so that the candidates come from the help texts and
 * cannot drift from them.
 */
export function listCompletions(
  words: readonly string[],
  programs: readonly Program[],
  ask: (...args: string[]) => string,
): readonly string[] {
  const current = words.at(-1) ?? '';
  const [name, ...rest] = words.slice(0, -1);
  const names = programs.map((one) => one.name);
  const all =
    name === undefined || name === 'help'
      ? [...names, 'help']
      : names.includes(name)
        ? completeArguments([name, ...rest], current, ask)
        : [];
  return [...new Set(all)].filter((word) => word.startsWith(current));
}

function completeArguments(
  commandLine: readonly string[],
  current: string,
  ask: (...args: string[]) => string,
): readonly string[] {
  const [name = '', second = ''] = commandLine;
  const listed = (key: 'cluster' | 'environment'): readonly string[] =>
    (JSON.parse(ask('list', '--json') || '[]') as readonly Record<typeof key, string>[]).map(
      (one) => one[key],
    );
  if (commandLine.at(-1) === '--cluster') return listed('cluster');
  const top = ask(name, '--help');
  const subcommands = parseSubcommands(top);
  if (current.startsWith('-'))
    return findMatches(
      subcommands.includes(second) ? ask(name, second, '--help') : top,
      /^ {2}(?:-\w, )?(--[\w-]+)/gm,
    );
  if (commandLine.length > 1) return [];
  if (/^Usage: .*[<[]environment[>\]]/.test(top)) return listed('environment');
  // A long list continues on lines with a deeper indentation.
  return /^ {2}\w+ +one of (.*(?:\n {3,}.*)*)/m.exec(top)?.[1]?.split(/,\s+/) ?? subcommands;
}

function parseSubcommands(help: string): readonly string[] {
  return findMatches(/^Commands:\n[^]*/m.exec(help)?.[0] ?? '', /^ {2}([a-z][\w-]*)/gm);
}

function findMatches(text: string, pattern: RegExp): readonly string[] {
  return [...text.matchAll(pattern)].flatMap(([, word]) => word ?? []);
}
