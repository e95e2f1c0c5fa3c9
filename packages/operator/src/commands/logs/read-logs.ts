import { setTimeout as sleep } from 'node:timers/promises';
import { quoted, serviceLogScript } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { parsePointInTime } from '../../backup/point-in-time.js';
import { parseDuration } from '../../account/settings/duration.js';
import type { LogListener, LogOptions, SshOptions } from '../api.js';
import { findNode, type NodeAccess, runOnNode } from '../ssh/node-access.js';

/** The pause (ms) before `logs --follow` connects again. A new machine needs longer than this to start its service. */
const reconnectMs = 3_000;

/**
 * Passes the service log of one node, or of each, to `onLine`. An unreachable node does not hide the others' logs. With `follow`, it
 * connects again after every failure, unless no node was ever reached.
 */
export async function readLogs(access: NodeAccess, onLine: LogListener, options: LogOptions): Promise<void> {
  const nodes = options.node === undefined ? access.nodes : [findNode(access, options.node)];
  const since = parseSince(options.since, new Date());
  const failures = new Map<string, CommandFailed>();
  const failed = new AbortController();
  const signal = AbortSignal.any([access.signal, failed.signal]);
  let isReached = false;
  const withLogin: NodeAccess['withLogin'] = (node, use) =>
    access.withLogin(node, (ssh) => {
      isReached = true;
      return use(ssh);
    });
  const deliver: LogListener = async (line, node) => {
    failures.delete(node);
    if (isFromProgram(line, options.exclude)) return;
    await (async () => await onLine(line, node))().catch((error: unknown) => failed.abort(error));
  };
  const read = async (node: string): Promise<void> => {
    const position = { node, since, last: '' };
    while (!signal.aborted) {
      const failure = await readLog(
        { ...access, withLogin, signal },
        position,
        deliver,
        options.follow === true,
      );
      if (failure === null || failure.exitCode === 130) return;
      const isNew = !failures.has(node);
      failures.set(node, failure);
      if (options.follow !== true) return;
      if (!isReached && failures.size === nodes.length) failed.abort(mergeFailures(failures));
      else if (isNew) access.say(`warning: ${failure.sentences.join(' ')} Trying again.`);
      await sleep(reconnectMs, undefined, { signal }).catch(() => undefined);
    }
  };
  if (options.follow === true) await Promise.all(nodes.map(read));
  else for (const node of nodes) await read(node);
  failed.signal.throwIfAborted();
  if (options.follow === true) return;
  if (signal.aborted) throw CommandFailed.of('interrupted', 130, 'The log is incomplete.');
  if (failures.size > 0) throw mergeFailures(failures);
}

function isFromProgram(line: string, program: string | undefined): boolean {
  const [, name] = /^\S+ \S+ ([^\s:[]+)[:[]/.exec(line) ?? [];
  return program !== undefined && name?.toLowerCase() === program.toLowerCase();
}

function mergeFailures(failures: ReadonlyMap<string, CommandFailed>): CommandFailed {
  const all = [...failures.values()];
  const reasons = new Set(all.flatMap((one) => one.reasons));
  return CommandFailed.of([...reasons], 1, [...new Set(all.flatMap((one) => one.sentences))]);
}

/** Reads a log over one connection, and advances `position`. Returns null if the log was read to its end. */
async function readLog(
  access: NodeAccess,
  position: { readonly node: string; since: string; last: string },
  onLine: LogListener,
  follow: boolean,
): Promise<CommandFailed | null> {
  const { node, since, last: repeated } = position;
  const decoder = new TextDecoder();
  let partial = '';
  const onOutput: SshOptions['onOutput'] = async (bytes, stream) => {
    if (stream === 'stderr') {
      access.say(`${node}: ${Buffer.from(bytes).toString().trim()}`);
      return;
    }
    const lines = (partial + decoder.decode(bytes, { stream: true })).split('\n');
    partial = lines.pop() ?? '';
    for (const line of lines.filter((one) => one !== repeated)) {
      const [time = ''] = /^[\d-]{10}T[\d:.]{15}/.exec(line) ?? [];
      if (time >= position.since) Object.assign(position, { since: time, last: line });
      await onLine(line, node);
    }
  };
  const command = `sudo -n sh -s -- ${quoted(access.nodeUnits?.get(node) ?? access.unit)} ${quoted(since)}${follow ? ' --follow' : ''}`;
  return runOnNode(access, node, command, { input: serviceLogScript, onOutput }).then(
    (code) =>
      code === 0 && !follow
        ? null
        : CommandFailed.of('ssh-failed', 1, `${node}: reading the log ended with exit code ${String(code)}.`),
    (error: unknown) => error as CommandFailed,
  );
}

/** Converts `--since` to a time in UTC, without its `Z`. Pure. */
export function parseSince(given: string | undefined, now: Date): string {
  const ageMs = given === undefined ? Infinity : parseDuration(given);
  if (ageMs !== null) return new Date(Math.max(1_000, now.getTime() - ageMs)).toISOString().slice(0, -1);
  if (given?.includes('-') === true) return parsePointInTime(given, now, '--since').slice(0, -1);
  throw CommandFailed.ofInput(
    '--since must be an age like 30m, 2h or 7d, or a time like 2026-01-31T14:05:00Z.',
  );
}
