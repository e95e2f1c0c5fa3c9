import { commandEnvironment } from '@moult/aws/internal';
import {
  type ClusterDefinition,
  shellWord,
  type DefinedCluster,
  loadClusters,
  readTextFile,
  rehearseAdopted,
  selectCluster,
  selectClusters,
} from '@moult/operator/internal';
import { findOptionKey } from '@moult/operator/internal/catalogue';
import {
  type Caller,
  execute,
  locateByAdoption,
  locateByDefinition,
  locateByRelease,
  locateInProject,
  type ReleaseInvocation,
  type StatusResult,
  withAdopted,
} from '@moult/operator/internal/cluster';
import { findProjectFolder } from '@moult/operator/internal/flags';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { checkClusters, type CheckTarget, isCheck } from './check-clusters.js';
import type { MoultInvocation, ParsedCommand } from './cluster-commands.js';
import { describeResult } from './describe-result.js';
import { sayError } from './error-report.js';
import { present } from './present.js';
import { withProjectDescriptions } from './services.js';
import { say } from '../output/say.js';
import { processFrontend } from '../output/process-frontend.js';
import { confirmOnTerminal, openPrompt } from '../output/prompt.js';

/** Runs a command on the clusters of the working folder, and returns the exit code. */
export async function runOnDefinition(parsed: ParsedCommand, given: MoultInvocation): Promise<number> {
  if (isCheck(parsed))
    return checkClusters(parsed, async () =>
      (await chooseClusters(parsed, given)).map(({ name, locate }) =>
        createCheckTarget(parsed, { environment: parsed.target, cluster: name }, locate),
      ),
    );
  const chosen = await chooseClusters(parsed, given);
  const codes: number[] = [];
  for (const { name, locate } of chosen) {
    if (chosen.length > 1) say(`── ${name}`);
    const code = await runCommand(parsed, locate).catch(sayError);
    if (code === 130) return code;
    codes.push(code);
  }
  // With several clusters, the exit code of a failure takes precedence over 2, which means pending changes.
  return codes.find((code) => code !== 0 && code !== 2) ?? Math.max(...codes);
}

/** The clusters of the working folder that a command line selects. */
async function chooseClusters(
  parsed: ParsedCommand,
  given: MoultInvocation,
): Promise<readonly { readonly name: string; readonly locate: Caller['locate'] }[]> {
  const { command, options, target: environment } = parsed;
  const invocation = buildProjectInvocation(given, options);
  const all = await loadClusters(invocation.folder, command.scope ?? 'access');
  refuseSwappedWords(parsed, given.args, all);
  const selection = { cluster: options['cluster'] as string | undefined, environment };
  const coversAll = ['plan', 'status'].includes(command.name) && !('out' in options || 'json' in options);
  const chosen = coversAll ? selectClusters(all, selection) : [selectCluster(all, selection)];
  return chosen.map((written) => ({
    name: written.name,
    locate: () => locateInProject(invocation, written, environment, command),
  }));
}

/** Adds the project's folder and its descriptions to a command line. */
export function buildProjectInvocation(
  given: MoultInvocation,
  options: ParsedCommand['options'],
): DefinedCluster['invocation'] {
  const folder = findProjectFolder();
  const services =
    folder === process.cwd() ? given.services : withProjectDescriptions(given.services, folder);
  return { ...given, options, services, environment: commandEnvironment(given.environment), folder };
}

/** Refuses a command line whose environment follows the command's own operands, and prints it in the right order. */
function refuseSwappedWords(
  { target, operands }: ParsedCommand,
  args: readonly string[],
  all: readonly ClusterDefinition[],
): void {
  const isEnvironment = (word: unknown): boolean =>
    typeof word === 'string' && all.some(({ environments }) => Object.hasOwn(environments, word));
  const environment = Object.values(operands).flat().find(isEnvironment);
  if (typeof environment !== 'string' || isEnvironment(target)) return;
  const [name = '', ...rest] = args.toSpliced(args.indexOf(environment), 1);
  const next = ['npx moult', ...[name, environment, ...rest].map(shellWord)].join(' ');
  throw CommandFailed.ofInput(`The environment comes before ${target}.`, next);
}

/** Runs a command on the cluster of a ready-made release, and returns the exit code. */
export function runOnRelease(
  parsed: ParsedCommand,
  given: Omit<ReleaseInvocation, 'options'>,
): Promise<number> {
  const invocation = {
    ...given,
    options: parsed.options,
    environment: commandEnvironment(given.environment),
  };
  const locate = () => locateByRelease(invocation, parsed.command);
  if (!isCheck(parsed)) return runCommand(parsed, locate);
  return checkClusters(parsed, async () => {
    const { environment, cluster = given.release.service.name } = (await locate()).readStart().config;
    return [createCheckTarget(parsed, { environment, cluster }, locate)];
  });
}

/** Runs a command on an adopted cluster, and returns the exit code. */
export function runOnAdoption(parsed: ParsedCommand, given: MoultInvocation): Promise<number> {
  const { target: cluster, options } = parsed;
  const locate = () => Promise.resolve(locateByAdoption(cluster, { ...given, options }));
  if (!isCheck(parsed)) return runCommand(parsed, locate);
  return checkClusters(parsed, () =>
    Promise.resolve([createCheckTarget(parsed, { environment: 'adopted', cluster }, locate)]),
  );
}

function createCheckTarget(
  parsed: ParsedCommand,
  labels: CheckTarget['labels'],
  locate: Caller['locate'],
): CheckTarget {
  const readStatus = async (): Promise<StatusResult> => {
    const { result } = await execute(
      parsed.command,
      parsed.options as never,
      buildCaller(locate, parsed.options),
    );
    await present(parsed, () => Promise.resolve(result));
    return result as StatusResult;
  };
  return { labels, readStatus };
}

async function runCommand(parsed: ParsedCommand, locate: Caller['locate']): Promise<number> {
  const { command, options, operands } = parsed;
  const request = { ...options, ...operands, ...(await readOptionFiles(parsed)) };
  const caller = buildCaller(locate, options);
  // The parser has built the request from the command's own declaration.
  return present(
    parsed,
    async (more) => (await execute(command, { ...request, ...more } as never, caller)).result,
  );
}

/** The command line as the caller of a command. */
export function buildCaller(locate: Caller['locate'], options: ParsedCommand['options']): Caller {
  return {
    locate,
    openFrontend: processFrontend,
    describeResult,
    confirm: (question, { next, signal }) =>
      confirmOnTerminal(question, { yes: options['yes'] === true, next, prompt: openPrompt(signal) }),
  };
}

/** Reads the files that options name, and returns their text by option. */
async function readOptionFiles({ command, options }: ParsedCommand): Promise<object> {
  const texts: Record<string, string> = {};
  for (const option of command.options.filter(({ value }) => value === 'file')) {
    const key = findOptionKey(option);
    const path = options[key];
    if (typeof path === 'string')
      texts[key] = await readTextFile(path, 1).catch((error: unknown) => {
        throw CommandFailed.ofInput(`${option.flags.replace(/ .*/, '')}: ${errorMessage(error)}`);
      });
  }
  return texts;
}

/** Checks the image of an adopted cluster in place of a rehearsal. `copy` is a second path for the rehearsal record. */
export async function rehearseAdoptedCluster(cluster: DefinedCluster, copy?: string): Promise<number> {
  const located = locateByDefinition(cluster);
  if (located.kind !== 'adopted') throw new Error(`${cluster.definition.name} is not adopted.`);
  await withAdopted(located, { frontend: processFrontend() }, (adopted) =>
    rehearseAdopted(cluster, adopted, copy),
  );
  return 0;
}
