import { spelledOut, terminalLine } from '@moult/image-builder/internal';
import type { Finding, LaterEvent } from '@moult/operator/internal';
import type { PlanWithBasis, StatusResult } from '@moult/operator/internal/cluster';
import type { Entry } from '@moult/rolling-upgrade/internal';
import type { ParsedCommand } from './cluster-commands.js';
import { isBackupList } from './describe-result.js';
import { entryLine, laterEventLine } from './journal-lines.js';
import { printLogLine, withProcessStreams } from './node-streams.js';
import { printJson, printText, recordResult } from '../output/say.js';
import { runInside } from '../output/run-inside.js';
import { openInBrowser } from '../output/open-in-browser.js';

/** Executes the command with more fields in its request, such as streams, and returns its result. */
type Run = (more?: object) => Promise<unknown>;

/** Runs a command and prints its result. If it resolves with a number, that is the exit code. */
type Presenter = (run: Run, parsed: ParsedCommand) => Promise<unknown>;

/** The commands that use this process's streams, print only a part of their result, or derive their exit code from it. */
const presenters: Readonly<Record<string, Presenter>> = {
  access: async (run, { options }) => {
    const isJson = options['json'] === true;
    const result = await run({ delivery: isJson ? 'result' : 'folder' });
    if (isJson && result !== undefined) printJson(result);
  },
  backup: async (run, parsed) => {
    const result = await run();
    show(parsed, isBackupList(result) ? result.backups : result);
  },
  connect: (run, { operands, options }) => {
    const words = operands['command'] as readonly string[];
    return run({
      run: words.length === 0 ? undefined : (variables: NodeJS.ProcessEnv) => runInside(words, variables),
      show: options['ui'] === true ? openInBrowser : undefined,
      print: (line: string) => process.stdout.write(`${line}\n`),
    });
  },
  journal: (run, { options }) => {
    // The events after the run are omitted, because every line of `--json` must be a journal entry.
    if (options['json'] === true)
      return run({ onEntry: (entry: Entry) => printText(`${spelledOut(JSON.stringify(entry))}\n`) });
    return run({
      onEntry: (entry: Entry) => printText(`${terminalLine(entryLine(entry))}\n`),
      onLaterEvent: (event: LaterEvent) => printText(`${terminalLine(laterEventLine(event))}\n`),
    });
  },
  logs: (run) => run({ onLine: printLogLine }),
  plan: async (run, parsed) => {
    const { document, hasChanges } = (await run()) as PlanWithBasis;
    show(parsed, document);
    return hasChanges ? 2 : 0;
  },
  preflight: async (run, parsed) => {
    const findings = (await run()) as readonly Finding[];
    show(parsed, findings);
    return findings.some(({ state }) => state === 'refused') ? 4 : 0;
  },
  ssh: (run, { operands, options }) =>
    withProcessStreams(
      { isShell: (operands['words'] as readonly string[]).length === 1, tty: options['tty'] === true },
      run,
    ),
  status: async (run, parsed) => {
    const { nodes: _, ...document } = (await run()) as StatusResult;
    show(parsed, document);
  },
};

const presentResult: Presenter = async (run, parsed) => show(parsed, await run());

/** Runs a command, prints its result, and returns its exit code. */
export async function present(parsed: ParsedCommand, run: Run): Promise<number> {
  const code = await (presenters[parsed.command.name] ?? presentResult)(run, parsed);
  return typeof code === 'number' ? code : 0;
}

/** Prints a result if it is the command's JSON document. Otherwise it becomes the `data` of the shared result. */
function show({ command: { json }, options }: ParsedCommand, result: unknown): void {
  const isPrinted = json === 'always' || (json === 'document' && options['json'] === true);
  if (result !== undefined) (isPrinted ? printJson : recordResult)(result);
}
