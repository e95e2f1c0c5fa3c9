import { type FinalReads, parseFinalReads } from '../durability/final-reads.js';
import { describeProblem, type Problem } from '../history/problem.js';
import { parseHistory } from '../history/parse.js';
import { defaultLimits } from '../linearizability/limits.js';
import { spelled } from '../render/spelled.js';
import { verdictText } from '../render/verdict-text.js';
import { judge, type Verdict } from '../verdict.js';
import type { ExitCode, Outside } from './program.js';

/** The parsed options of the `check` command. */
export interface CheckOptions {
  readonly members?: string;
  /** The time limit for the check, in seconds. */
  readonly deadline: number;
  readonly json: boolean;
}

/** An input file is unreadable or malformed. The message is meant for the user. */
export class UnreadableFile extends Error {
  constructor(file: string, problems: readonly Problem[]) {
    super(problems.map((problem) => spelled(`${file}: ${describeProblem(problem)}`)).join('\n'));
    this.name = 'UnreadableFile';
  }
}

/** Runs the `check` command: reads the files, checks the history and prints the verdict to stdout. */
export async function check(file: string, options: CheckOptions, outside: Outside): Promise<void> {
  const parsed = parseHistory(await outside.readFile(file));
  if (parsed.kind === 'invalid') throw new UnreadableFile(file, parsed.problems);
  const members = options.members === undefined ? undefined : await readMembers(options.members, outside);
  const end = outside.now() + options.deadline * 1000;
  const verdict = judge(parsed.history, members, { ...defaultLimits, expired: () => outside.now() >= end });
  outside.stdout(options.json ? jsonText(verdict) : verdictText(verdict));
  outside.exit(exitCodes[verdict.kind]);
}

/** JSON.stringify leaves some terminal control characters unescaped, so they are escaped here. */
function jsonText(verdict: Verdict): string {
  return `${JSON.stringify(verdict, null, 2).split('\n').map(spelled).join('\n')}\n`;
}

async function readMembers(file: string, outside: Outside): Promise<FinalReads> {
  const parsed = parseFinalReads(await outside.readFile(file));
  if (parsed.kind === 'invalid') throw new UnreadableFile(file, parsed.problems);
  return parsed.members;
}

const exitCodes: Readonly<Record<Verdict['kind'], ExitCode>> = { ok: 0, violation: 1, undecided: 3 };
