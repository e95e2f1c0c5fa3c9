import { resolve } from 'node:path';
import { describedService, loadDescription } from '@moult/described-service';
import {
  checkRecorded,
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
import { findingLines, adoptedHints, surveyCluster, withAdoptedAccount } from '@moult/operator/internal';
import { reportOutcome } from '@moult/operator/internal/output';
import { CommandFailed, type ExitCode } from '@moult/service';
import { findNearest } from '@moult/operator/internal/catalogue';
import type { AdoptOptions } from './adopt-command.js';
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
}

/** The requested service's name or the path of its file, and the YAML service descriptions to search. */
interface Wanted {
  readonly name: string;
  readonly files: readonly DescriptionFile[];
}

/** Without `--full`, a member's response is truncated after this many characters. */
const shortAnswer = 400;

/** Runs `moult service check`. It changes nothing, and returns 4 if `adopt` would refuse the cluster. */
export async function checkDescription(
  wanted: Wanted,
  { options, args, environment }: MoultInvocation & { readonly options: CheckOptions },
): Promise<ExitCode> {
  const isPath = /[\\/]/.test(wanted.name);
  const loaded = await loadDescription(
    (isPath ? descriptionAt(resolve(wanted.name)) : undefined) ?? fileOf(wanted),
  );
  const { name, path, digest } = loaded;
  say(`${path} is valid (digest ${digest.slice(0, 12)}).`);
  recordResult({ service: name, path, digest });
  if (options.answers !== undefined) return checkAnswers(loaded, options.answers, options);
  if ((options.instances ?? options.names ?? options.tag) === undefined) return 0;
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
    // A loss that the operator can accept is left to `adopt`, which has the option for it.
    const findings = survey.findings.map((one) =>
      one.loss === undefined ? one : ({ ...one, kind: 'warning' } as const),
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

async function checkAnswers(
  loaded: LoadedDescription,
  path: string,
  options: CheckOptions,
): Promise<ExitCode> {
  const { traces, problems, hasUnsafeSetting } = await checkRecorded(loaded, await loadAnswers(path));
  const warnings = printTraces(traces, options);
  for (const warning of warnings) say(terminalLine(`! ${warning}`));
  if (warnings.length > 0) recordResult({ warnings });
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

function fileOf(
  { name, files }: Wanted,
  hint = 'To add one, create NAME.moult.yaml in the working folder.',
): DescriptionFile {
  const service = name.toLowerCase().replace(/^\.\/|\.moult\.ya?ml$/g, '');
  const file = files.find((one) => one.name === service);
  if (file !== undefined) return file;
  const known = files.map((one) => one.name);
  const nearest = findNearest(service, known);
  const remedy = nearest === undefined ? hint : `Did you mean ${nearest}?`;
  throw CommandFailed.ofInput(
    `There is no description of ${name}. Available: ${known.join(', ')}. ${remedy}`,
  );
}
