import {
  describedService,
  type DescriptionFile,
  descriptionJsonSchema,
  explainMember,
  explainUnusedRows,
  inlineDescription,
  loadDescription,
  type MemberTrace,
} from '@moult/described-service';
import { terminalLine } from '@moult/image-builder';
import { findingLines, hintsFor, printJson, say, surveyCluster, withAccount } from '@moult/operator';
import { printText, recordResult, reportOutcome } from '@moult/operator/errors';
import { CommandFailed, type ExitCode } from '@moult/service';
import type { AdoptOptions } from './adopt-command.js';
import type { MoultInvocation } from './cluster-commands.js';
import { instanceSelection } from './run-adopt-command.js';

/** The options of `moult service check`, as Commander parses them. */
export interface CheckOptions extends Pick<
  AdoptOptions,
  'instances' | 'names' | 'reachedAt' | 'tag' | 'user'
> {
  readonly full?: true;
}

/** The requested service's name or file name, and the YAML service descriptions to search. */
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
  const loaded = await loadDescription(fileOf(wanted));
  const { name, path, digest } = loaded;
  say(`${path} is valid (digest ${digest.slice(0, 12)}).`);
  recordResult({ service: name, path, digest });
  if ((options.instances ?? options.names ?? options.tag) === undefined) return 0;
  const meant = instanceSelection(options);
  const traces = new Map<string, MemberTrace>();
  const service = describedService(loaded, (trace) => traces.set(trace.node, trace));
  const services = [{ name, load: () => Promise.resolve(service) }];
  const given = { ...options };
  const typed = hintsFor(name, { options: given, args, environment });
  return withAccount({ options: given, typed, environment, services }, async (account) => {
    const login = { user: options.user ?? null, reachedAt: options.reachedAt, confirmKeys: null };
    const { findings } = await surveyCluster(account, {
      meant,
      service: name,
      login,
      files: 'given',
      rootData: 'to-move',
    });
    const members = [...traces.values()].toSorted((one, other) => one.node.localeCompare(other.node));
    const lines = members.flatMap((trace) =>
      explainMember(trace, options.full === true ? Infinity : shortAnswer),
    );
    for (const line of lines) printText(`${terminalLine(line)}\n`);
    const warnings = explainUnusedRows(members);
    for (const warning of warnings) account.say(terminalLine(`! ${warning}`));
    recordResult({ findings, ...(warnings.length > 0 && { warnings }) });
    for (const line of findingLines(findings)) account.say(line);
    const reasons = findings.flatMap((finding) => (finding.kind === 'refused' ? [finding.reason] : []));
    reportOutcome(account, { lines: [], reasons });
    return reasons.length === 0 ? 0 : 4;
  });
}

/** Runs `moult service print`. */
export async function printDescription(wanted: Wanted): Promise<ExitCode> {
  process.stdout.write(await inlineDescription(fileOf(wanted)));
  return 0;
}

/** Runs `moult service schema`. */
export function printSchema(): ExitCode {
  printJson(descriptionJsonSchema());
  return 0;
}

function fileOf({ name, files }: Wanted): DescriptionFile {
  const service = name.toLowerCase().replace(/^\.\/|\.moult\.ya?ml$/g, '');
  const file = files.find((one) => one.name === service);
  if (file !== undefined) return file;
  const known = files.map((one) => one.name).join(', ');
  throw CommandFailed.of(
    'invalid-input',
    1,
    `There is no description of ${name}. Available: ${known}. To add one, create NAME.moult.yaml in the working folder.`,
  );
}
