import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { serviceLogScript } from '@moult/aws/internal';
import { type ClusterSession, readKnownSecrets, readStackDescription } from '@moult/operator/internal';
import { errorMessage, type Halt } from '@moult/rolling-upgrade/internal';
import { redactLog } from '@moult/service';
import { watchCluster } from '../cluster/watched-cluster.js';
import type { Show } from '../show/show.js';

/** The service's log by node. A node that cannot be read is missing. */
export type ServiceLogs = ReadonlyMap<string, string>;

/** How long a node may take to send its log (ms). It delays the cleanup of a rehearsal that has failed already. */
const deadlineMs = 20_000;

/** The most that is read of a log (bytes), from its end, and of each line (characters). */
const maxBytes = 5_000_000;
const maxLineLength = 1_000;

/** The number of lines that are quoted: enough for an error with its stack trace, and less than a screen. */
const quotedLines = 20;

/** How many of them precede the error. */
const leadingLines = 5;

/** Reads the service's log on every node of a rehearsal's cluster, without Moult's secrets. */
export async function readServiceLogs(session: ClusterSession): Promise<ServiceLogs> {
  const { clients, config, release, stateBucket: bucket } = session;
  const { name } = release.service;
  const place = { bucket, environment: config.environment, cluster: config.cluster ?? name };
  await using cluster = await watchCluster(session, await readStackDescription(clients.s3, place));
  const { run, nodes } = cluster.reach;
  const secrets = await readKnownSecrets(cluster.reach);
  const script = {
    text: `(\n${serviceLogScript}) | tail -c ${String(maxBytes)}`,
    arguments: [name, '1970-01-01T00:00:01'],
    deadlineMs,
  };
  const read = async (node: string): Promise<readonly [string, string]> => {
    const chunks: Uint8Array[] = [];
    const onOutput = (bytes: Uint8Array): Promise<void> => Promise.resolve(void chunks.push(bytes));
    await run?.(node, { ...script, onOutput }).catch(() => undefined);
    const lines = Buffer.concat(chunks).toString().trimEnd().split('\n');
    return [node, lines.map((line) => redactLog(line, secrets, maxLineLength)).join('\n')];
  };
  return new Map((await Promise.all(nodes.map(read))).filter(([, log]) => log !== ''));
}

/** Saves the logs in a rehearsal's folder, and quotes that of the node at which its run has halted. Never rejects, because the cleanup follows. */
export async function saveServiceLogs(
  { folder, show }: { readonly folder: string; readonly show: Show },
  reading: Promise<ServiceLogs>,
  halt: Halt | null,
): Promise<void> {
  try {
    const logs = await reading;
    if (logs.size === 0) return;
    for (const line of halt === null ? [] : quoteLog(logs, halt)) show.say(line);
    const saved = join(folder, 'journals');
    await mkdir(saved, { recursive: true });
    for (const [name, text] of logs)
      await writeFile(join(saved, `${name}.log`), `${text}\n`, { mode: 0o600 });
    show.say(`the journals of the nodes are in ${saved}`);
  } catch (error) {
    show.detail(`the journals of the nodes are not saved: ${errorMessage(error)}`);
  }
}

/**
 * Quotes the log of the halted node, unless only another one has reported a problem. The lines surround the error that the halt names,
 * because the log of a service that keeps failing may end in the middle of its next start. Pure.
 */
function quoteLog(logs: ServiceLogs, { subject, evidence }: Halt): readonly string[] {
  // The log of a member that runs does not show why its answer does not fit.
  if (evidence.some((one) => one.evidence['problem'] === 'unfit-answer')) return [];
  const causes = evidence.flatMap(({ on, says }) => (on === 'member-health' ? says : []));
  const cause = causes.find((says) => says.startsWith(`${subject}: `)) ?? causes[0] ?? subject;
  const [node = ''] = cause.split(':', 1);
  const lines = logs
    .get(node)
    ?.split('\n')
    .map((line) => line.replace(/^[\d-]{10}T\S+ \S+ /, ''));
  if (lines === undefined) return [];
  const [, error] = /: "([^"…]+)/.exec(cause) ?? [];
  const at = error === undefined ? -1 : lines.findLastIndex((line) => line.includes(error));
  return [`the log of ${node}:`, ...selectLines(lines, at).map((line) => `  ${line}`)];
}

/** A process whose last line stands in for an error may have named its cause first, as one that prints its usage does. */
function selectLines(lines: readonly string[], at: number): readonly string[] {
  if (at < 0) return lines.slice(-quotedLines);
  const [process] = /^\S+\[\d+\]: /.exec(lines[at] ?? '') ?? [];
  const isOwn = (line: string): boolean => process !== undefined && line.startsWith(process);
  if (lines.findLastIndex(isOwn) !== at)
    return lines.slice(Math.max(0, at - leadingLines)).slice(0, quotedLines);
  const own = lines.filter(isOwn);
  const half = quotedLines / 2;
  return own.length <= quotedLines ? own : [...own.slice(0, half), '…', ...own.slice(-half)];
}
