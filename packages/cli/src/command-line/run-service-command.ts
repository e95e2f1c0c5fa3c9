import { resolve } from 'node:path';
import { type InstanceSurvey, tagKeys, tagOf } from '@moult/aws/internal';
import { describedService, loadDescription } from '@moult/described-service';
import {
  checkRecorded,
  checkScriptSyntax,
  type DescriptionFile,
  descriptionJsonSchema,
  explainMember,
  explainUnusedRows,
  inlineDescription,
  loadAnswers,
  type LoadedDescription,
  type MemberTrace,
} from '@moult/described-service/internal';
import { descriptionAt } from '@moult/described-service/internal/files';
import { terminalLine } from '@moult/image-builder/internal';
import {
  findingLines,
  adoptedHints,
  shellWord,
  surveyCluster,
  withAdoptedAccount,
} from '@moult/operator/internal';
import { reportOutcome } from '@moult/operator/internal/output';
import { CommandFailed, type ExitCode } from '@moult/service';
import { findNearest } from '@moult/operator/internal/catalogue';
import type { AdoptOptions } from './adopt-command.js';
import { findDescribedService, listHealthProblems, readStatus } from './check-environment.js';
import type { MoultInvocation } from './cluster-commands.js';
import { instanceSelection } from './run-adopt-command.js';
import { say, recordResult, printText, printJson } from '../output/say.js';
import { processFrontend } from '../output/process-frontend.js';

/** The options of `moult service check`, as Commander parses them. */
export interface CheckOptions extends Pick<
  AdoptOptions,
  'instances' | 'names' | 'reachedAt' | 'tag' | 'user'
> {
  readonly full?: true;
  readonly answers?: string;
  readonly cluster?: string;
}

type CheckInvocation = MoultInvocation & { readonly options: CheckOptions };

/** The requested service's name or the path of its file, and the YAML service descriptions to search. */
interface Wanted {
  readonly name: string;
  readonly files: readonly DescriptionFile[];
}

/** Without `--full`, a member's response is truncated after this many characters. */
const shortAnswer = 400;

/** Runs `moult service check`. It changes nothing, and returns 4 if a member is unhealthy, or if `adopt` would refuse the instances. */
export async function checkDescription(
  given: Wanted & { readonly environment?: string | undefined },
  invocation: CheckInvocation,
): Promise<ExitCode> {
  const { options } = invocation;
  const { file, environment } = await resolveOperands(given, options);
  const hasInstances = (options.instances ?? options.names ?? options.tag) !== undefined;
  if (environment !== undefined && (hasInstances || (options.answers ?? options.user) !== undefined))
    throw CommandFailed.ofInput(
      'An environment selects the members, so leave out --answers, --instances, --names, --tag and --user.',
    );
  const loaded = await validateDescription(file);
  if (environment !== undefined) return checkEnvironment(loaded, environment, invocation);
  if (options.answers !== undefined) return checkAnswers(loaded, options.answers, options);
  return hasInstances ? checkInstances(loaded, invocation) : 0;
}

async function validateDescription(file: DescriptionFile): Promise<LoadedDescription> {
  const loaded = await loadDescription(file);
  const { name, path, digest } = loaded;
  const { errors, unchecked } = await checkScriptSyntax(loaded, process.env['PATH']);
  if (errors.length > 0) throw CommandFailed.of('invalid-definition', 1, errors);
  sayWarnings(unchecked.map((line) => `${line}, so its syntax is not checked.`));
  say(`${path} is valid (digest ${digest.slice(0, 12)}).`);
  recordResult({ service: name, path, digest });
  return loaded;
}

/** A single word that names no description may be an environment. */
async function resolveOperands(
  { environment, ...wanted }: Parameters<typeof checkDescription>[0],
  options: CheckOptions,
): Promise<{ readonly file: DescriptionFile; readonly environment: string | undefined }> {
  const { name, files } = wanted;
  const isPath = /[\\/]/.test(name);
  const file = (isPath ? descriptionAt(resolve(name)) : undefined) ?? findFile(wanted);
  if (file !== undefined || environment !== undefined) return { file: file ?? fileOf(wanted), environment };
  const service = await findDescribedService(files, { environment: name, options });
  return { file: fileOf({ name: service ?? name, files }), environment: name };
}

async function checkEnvironment(
  loaded: LoadedDescription,
  environment: string,
  { options, ...invocation }: CheckInvocation,
): Promise<ExitCode> {
  const traces = new Map<string, MemberTrace>();
  const service = describedService(loaded, (trace) => traces.set(trace.node, trace));
  const { reachedAt: _, ...access } = options;
  const status = await readStatus(service, { environment, options: access }, invocation);
  const { nodes } = status;
  if (nodes.length === 0) throw CommandFailed.of('no-cluster', 4, `${environment} has no members to check.`);
  sayWarnings(printTraces([...traces.values()], options));
  recordResult({ nodes });
  const problems = listHealthProblems(status);
  if (problems.length > 0) throw CommandFailed.of('member-unhealthy', 4, problems);
  say(`Every member in ${environment} is healthy.`);
  return 0;
}

function checkInstances(
  loaded: LoadedDescription,
  { options, args, environment }: CheckInvocation,
): Promise<ExitCode> {
  const { name } = loaded;
  const meant = instanceSelection(options);
  const traces = new Map<string, MemberTrace>();
  const service = describedService(loaded, (trace) => traces.set(trace.node, trace));
  const services = [{ name, load: () => Promise.resolve(service) }];
  const given = { ...options };
  const hints = adoptedHints(name, { options: given, args, environment });
  const frontend = processFrontend();
  return withAdoptedAccount({ options: given, hints, environment, services, frontend }, async (account) => {
    const login = { user: options.user ?? null, reachedAt: options.reachedAt, confirmKeys: null };
    const survey = await surveyCluster(account, {
      meant,
      service: name,
      login,
      files: 'given',
      rootData: 'to-move',
    });
    refuseCreated(name, survey.instances);
    // A finding that blocks only some strategies says nothing about the description, and is left to `adopt`.
    const findings = survey.findings.map((one) =>
      one.strategies === undefined || one.kind !== 'refused' ? one : ({ ...one, kind: 'warning' } as const),
    );
    const warnings = printTraces([...traces.values()], options);
    for (const warning of warnings) account.say(terminalLine(`! ${warning}`));
    recordResult({ findings, ...(warnings.length > 0 && { warnings }) });
    for (const line of findingLines(findings)) account.say(line);
    const reasons = findings.flatMap((finding) => (finding.kind === 'refused' ? [finding.reason] : []));
    reportOutcome(account, { lines: [], reasons });
    return reasons.length === 0 ? 0 : 4;
  });
}

/** The members of a created cluster know each other by their service addresses, which a survey of instances does not find. */
function refuseCreated(service: string, instances: readonly InstanceSurvey[]): void {
  const created = instances.find(({ tags }) => tagOf(tags, tagKeys.cluster) !== undefined);
  if (created === undefined) return;
  const words = [service, tagOf(created.tags, tagKeys.environment) ?? 'ENVIRONMENT'].map(shellWord);
  const because = `Moult created ${created.id}, so check its cluster by its environment.`;
  throw CommandFailed.of('created-by-moult', 4, because, `npx moult service check ${words.join(' ')}`);
}

async function checkAnswers(
  loaded: LoadedDescription,
  path: string,
  options: CheckOptions,
): Promise<ExitCode> {
  const { traces, problems, hasUnsafeSetting } = await checkRecorded(loaded, await loadAnswers(path));
  sayWarnings(printTraces(traces, options));
  if (problems.length > 0)
    throw CommandFailed.of(
      'member-unhealthy',
      4,
      problems.map((problem) => terminalLine(`${problem}.`)),
    );
  if (hasUnsafeSetting) throw CommandFailed.of('unsafe-setting', 4, 'A member does not meet a requirement.');
  say('The recorded cluster is healthy.');
  return 0;
}

function sayWarnings(warnings: readonly string[]): void {
  for (const warning of warnings) say(`! ${warning}`);
  if (warnings.length > 0) recordResult({ warnings });
}

/** Prints each member's answers and state, and returns the warnings about the description. */
function printTraces(traces: readonly MemberTrace[], { full }: CheckOptions): readonly string[] {
  const members = traces.toSorted((one, other) => one.node.localeCompare(other.node));
  const lines = members.flatMap((trace) => explainMember(trace, full === true ? Infinity : shortAnswer));
  for (const line of lines) printText(`${terminalLine(line)}\n`);
  return explainUnusedRows(members);
}

/** Runs `moult service print`. */
export async function printDescription(wanted: Wanted): Promise<void> {
  const hint = 'Only the descriptions that ship with Moult can be printed.';
  process.stdout.write(await inlineDescription(fileOf(wanted, hint)));
}

/** Runs `moult service schema`. */
export function printSchema(): void {
  printJson(descriptionJsonSchema());
}

function toServiceName(word: string): string {
  return word.toLowerCase().replace(/^\.\/|\.moult\.ya?ml$/g, '');
}

function findFile({ name, files }: Wanted): DescriptionFile | undefined {
  return files.find((one) => one.name === toServiceName(name));
}

function fileOf(
  { name, files }: Wanted,
  hint = 'To add one, create NAME.moult.yaml in the working folder.',
): DescriptionFile {
  const file = findFile({ name, files });
  if (file !== undefined) return file;
  const known = files.map((one) => one.name);
  const nearest = findNearest(toServiceName(name), known);
  const remedy = nearest === undefined ? hint : `Did you mean ${nearest}?`;
  throw CommandFailed.ofInput(
    `There is no description of ${name}. Available: ${known.join(', ')}. ${remedy}`,
  );
}
