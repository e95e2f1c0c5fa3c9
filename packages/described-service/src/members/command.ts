import { createHash } from 'node:crypto';
import { quoteForShell } from '@moult/member-probe/internal';
import { environmentFile } from '../create/node-files.js';

/** One command on a member's machine. */
export interface Command {
  /** A script that gets `words` as its arguments. Without one, the first word is the program. */
  readonly script?: string | undefined;
  readonly words: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly input?: string | undefined;
  readonly deadlineMs: number;
  /** Makes the command wait for earlier ones on its machine, which a killed run may have left running. */
  readonly isExclusive: boolean;
  /** Whether Moult created the node, which then has the variables of its own scripts. */
  readonly isCreated: boolean;
  /** The systemd unit of an adopted member, and the user that it changes to if it starts as root. */
  readonly unit?: { readonly name: string; readonly user?: string | undefined } | undefined;
}

/** The folder of the lock that orders a node's changing commands. Safety rule: only root can open it, so no other user can hold the lock. */
export const lockFolder = '/run/moult-calls';

const loadNodeVariables = `[ -e ${environmentFile} ] || { echo 'the service has not started on this instance' >&2; exit 1; }
set -a
. ${environmentFile}
MOULT_UNIT=$MOULT_SERVICE
MOULT_UNIT_USER=$MOULT_SERVICE
set +a
`;

/** Safety rule: the member's user comes from its unit or the adoption record, and never from a process, which any user can start. */
function loadUnitVariables({ name, user = 'root' }: NonNullable<Command['unit']>): string {
  return `MOULT_UNIT=${quoteForShell(name)}
MOULT_UNIT_USER=$(systemctl show -p User --value "$MOULT_UNIT.service") || exit 2
case $MOULT_UNIT_USER in '' | root | 0) MOULT_UNIT_USER=${quoteForShell(user)} ;; esac
export MOULT_UNIT MOULT_UNIT_USER
`;
}

/**
 * Builds the shell text that runs a command, and that text's arguments. Pure.
 *
 * Safety rule: the words never become shell text, and the variables, which may hold secrets, never become arguments.
 */
export function buildCommand(command: Command): {
  readonly text: string;
  readonly arguments: readonly string[];
} {
  const { script, words, variables, input, deadlineMs, isExclusive, isCreated, unit } = command;
  const exports = Object.entries(variables).map(
    ([name, value]) => `export ${name}=${quoteForShell(value)}\n`,
  );
  const preparation = [
    isCreated ? loadNodeVariables : '',
    unit === undefined ? '' : loadUnitVariables(unit),
    isExclusive ? `install -d -m 700 ${lockFolder} || exit 2\n` : '',
    ...exports,
  ];
  const lock = isExclusive ? `flock -o ${lockFolder}/lock ` : '';
  const limited = `timeout -k 1 ${String(Math.ceil(deadlineMs / 1000))} ${lock}"$@"`;
  const line =
    input === undefined ? `exec ${limited} </dev/null` : `printf %s ${quoteForShell(input)} | ${limited}`;
  return {
    text: `${preparation.join('')}${line}${script === undefined ? '' : attachScript(script)}\n`,
    arguments: script === undefined ? words : [...findInterpreter(script), '/dev/fd/3', ...words],
  };
}

/** Passes a script as file descriptor 3, so that it needs no file and leaves standard input to the call. */
function attachScript(script: string): string {
  // A script cannot contain its own checksum, so no line of it ends the here-document.
  const end = `END_${createHash('sha256').update(script).digest('hex').slice(0, 32)}`;
  return ` 3<<'${end}'\n${script.replace(/\n?$/, '\n')}${end}`;
}

/** The program that a script's first line names, with at most one argument as for the kernel. Default: a strict `sh`. */
function findInterpreter(script: string): readonly string[] {
  const [, program, argument = ''] = /^#![ \t]*(\S+)[ \t]*(.*)/.exec(script) ?? [];
  if (program === undefined) return ['sh', '-eu'];
  return argument.trim() === '' ? [program] : [program, argument.trim()];
}
