import { serviceLogScript } from '@moult/aws/internal';
import type { Halt } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, redactLog } from '@moult/service';
import { readKnownSecrets } from './member-inspector.js';

/** The service's log by node. A node that cannot be read is missing. */
export type ServiceLogs = ReadonlyMap<string, string>;

/** How long a node may take to send its log (ms). It delays the end of a command whose result is known already. */
const deadlineMs = 20_000;

/** The most that is read of a log (bytes), from its end, and of each line (characters). */
const maxBytes = 5_000_000;
const maxLineLength = 1_000;

/** The number of lines that are quoted: enough for an error with its stack trace, and less than a screen. */
const quotedLines = 20;

/** How many of them precede the error. */
const leadingLines = 5;

/** Reads the log of a service's unit on some nodes of a cluster that Moult created, without Moult's secrets. */
export async function readServiceLogs(
  connection: ClusterConnection,
  unit: string,
  nodes: readonly string[] = connection.nodes,
): Promise<ServiceLogs> {
  const secrets = await readKnownSecrets(connection);
  const script = {
    text: `(\n${serviceLogScript}) | tail -c ${String(maxBytes)}`,
    arguments: [unit, '1970-01-01T00:00:01'],
    deadlineMs,
  };
  const read = async (node: string): Promise<readonly [string, string]> => {
    const chunks: Uint8Array[] = [];
    const onOutput = (bytes: Uint8Array): Promise<void> => Promise.resolve(void chunks.push(bytes));
    await connection.run?.(node, { ...script, onOutput }).catch(() => undefined);
    const lines = Buffer.concat(chunks).toString().trimEnd().split('\n');
    return [node, lines.map((line) => redactLog(line, secrets, maxLineLength)).join('\n')];
  };
  return new Map((await Promise.all(nodes.map(read))).filter(([, log]) => log !== ''));
}

/** The node whose log may explain a halt, and what the halt says about it. */
export interface Suspect {
  readonly node: string;
  readonly cause: string;
  /** Whether its server has exited, or has not started. */
  readonly hasExited: boolean;
}

const exitProblems: readonly unknown[] = [
  'bad-setting',
  'crashing',
  'damaged-data',
  'stopped',
  'wrong-version',
];

/** Finds the halted node, unless only another one has reported a problem. Null if no log shows the cause. Pure. */
export function findSuspect({ subject, step, evidence }: Halt): Suspect | null {
  // The log of a member that runs does not show why its answer does not fit.
  if (evidence.some((one) => one.evidence['problem'] === 'unfit-answer')) return null;
  const causes = evidence.filter(({ on }) => on === 'member-health');
  const exits = causes.filter((one) => exitProblems.includes(one.evidence['problem']));
  const likely = exits.length > 0 ? exits : causes;
  const isOwnExit = step === 'start-service' || evidence.some(({ on }) => on === 'service-runs');
  const own = likely.find(({ says }) => says.startsWith(`${subject}: `));
  const cause = (own ?? (isOwnExit ? undefined : likely[0]))?.says ?? subject;
  const [node = ''] = cause.split(':', 1);
  return { node, cause, hasExited: isOwnExit || exits.length > 0 };
}

/**
 * Quotes a suspect's log. The lines surround the error that the halt names, because the log of a service that keeps failing may end in the
 * middle of its next start. `source` is the file and the keys that start the server. Pure.
 */
export function quoteLog(
  logs: ServiceLogs,
  { node, cause, hasExited }: Suspect,
  source: string | undefined,
): readonly string[] {
  const lines = logs
    .get(node)
    ?.split('\n')
    .map((line) => line.replace(/^[\d-]{10}T\S+ \S+ /, ''));
  const advice = hasExited && source !== undefined ? [`the server is started by ${source}`] : [];
  if (lines === undefined) return advice;
  const [, error] = /: "([^"…]+)/.exec(cause) ?? [];
  const at = error === undefined ? -1 : lines.findLastIndex((line) => line.includes(error));
  const quoted = at < 0 ? selectLastAttempt(lines, hasExited) : selectLines(lines, at);
  return [`the log of ${node}:`, ...quoted.map((line) => `  ${line}`), ...advice];
}

/** The end of a log, or of the last start that systemd has seen fail. */
function selectLastAttempt(lines: readonly string[], hasExited: boolean): readonly string[] {
  const isFailure = (line = ''): boolean => /^systemd\[1\]: .*(Failed|exited)/.test(line);
  const at = lines.findLastIndex(
    (line, index) => !line.startsWith('systemd[') && isFailure(lines[index + 1]),
  );
  if (!hasExited || at < 0) return lines.slice(-quotedLines);
  const own = selectLines(lines, at);
  return own.length < quotedLines ? lines.slice(0, at + 1).slice(-quotedLines) : own;
}

/** A process whose last line stands in for an error may have named its cause first, as one that prints its usage does. */
function selectLines(lines: readonly string[], at: number): readonly string[] {
  const [process] = /^\S+\[\d+\]: /.exec(lines[at] ?? '') ?? [];
  const isOwn = (line: string): boolean => process !== undefined && line.startsWith(process);
  if (lines.findLastIndex(isOwn) !== at)
    return lines.slice(Math.max(0, at - leadingLines)).slice(0, quotedLines);
  const own = lines.filter(isOwn);
  const half = quotedLines / 2;
  return own.length <= quotedLines ? own : [...own.slice(0, half), '…', ...own.slice(-half)];
}
