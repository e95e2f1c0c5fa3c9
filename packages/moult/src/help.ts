import type { Program } from './programs.js';

/** The commands of the short help text, with their operands. */
const firstCommands = [
  'init SERVICE',
  'rehearse [ENV]',
  'build [ENV]',
  'plan ENV',
  'apply ENV',
  'status ENV',
  'rollback ENV',
  'connect ENV',
  'destroy ENV',
  'list',
];

/** The output of `moult --help`. It fits a terminal of 24 lines and 80 columns. Pure. */
export function shortHelp(programs: readonly Program[]): string {
  const first = firstCommands.map((usage) =>
    row(usage, programs.find(({ name }) => name === usage.split(' ')[0])?.says ?? '', 16),
  );
  return `Usage: moult <command> [options]

Replaces the machines of a cluster one at a time; its data stays.

${first.join('\n')}

${row('adopt NAME', 'upgrade a cluster that Moult did not create', 16)}
${row('help COMMAND', "show a command's options and an example", 16)}
${row('help all', 'list every command: run control, releases, tools', 16)}

Start with moult init, then moult rehearse. Neither needs an AWS account.
`;
}

/** The output of `moult help all`. Pure. */
export function fullHelp(groups: Readonly<Record<string, readonly Program[]>>): string {
  const sections = Object.entries(groups).map(([heading, programs]) =>
    [`${heading}:`, ...programs.map(({ name, says }) => row(name, says, 20))].join('\n'),
  );
  return `Usage: moult <command> [options]\n\n${sections.join('\n\n')}\n`;
}

function row(term: string, text: string, width: number): string {
  return `  ${term.padEnd(width)}${text}`;
}
