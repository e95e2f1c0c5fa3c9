import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { type CheckResult, errorMessage } from '@moult/rolling-upgrade/internal';
import type { HookOptions } from '../../account/settings/define-cluster.js';
import type { Gate, GateEvent } from './gate.js';
import { polled } from './polled.js';

/** The exit code with which a hook asks to be run again later: `EX_TEMPFAIL` of sysexits.h. */
const waitCode = 75;

/** Only the end of a hook's output is kept, so that a flood costs no memory. */
const tailCharacters = 400;

/** A cancelled hook gets this long (ms) between SIGTERM and SIGKILL. */
const killAfterMs = 2_000;

/** After a hook has exited, its output is read for at most this long (ms): a background process may hold the pipes open. */
const drainMs = 500;

/** The cluster and environment that a hook's JSON input names. */
export interface HookSubject {
  readonly environment: string;
  readonly cluster: string;
}

/** The working folder and the environment variables of a hook. Default: this process's. */
type HookPlace = Pick<SpawnOptions, 'cwd' | 'env'>;

/** Creates a check that runs a user's hook command. */
export function hookCheck(hook: HookOptions, subject: HookSubject, place: HookPlace = {}): Gate {
  const { name, on, command, timeoutSeconds = 60, waitMinutes = 30 } = hook;
  return {
    name: `hook ${name}`,
    at: on,
    says: `runs at ${on.join(', ')}`,
    deadlineMs: timeoutSeconds * 1_000,
    retryMs: 10_000,
    waitMs: waitMinutes * 60_000,
    start: (event) => polled((signal) => runHook(command, hookInput(event, subject), signal, place)),
  };
}

/** The JSON document on a hook's standard input; docs/reference/checks.md describes it. Pure. */
function hookInput({ at, node, plan, progress, now, end }: GateEvent, subject: HookSubject): object {
  const spec = plan.nodes.find(({ name }) => name === node);
  const replaced = plan.moves.filter((move) => progress.subjects[move.node]?.stage === 'proven');
  return {
    version: 1,
    event: at,
    time: new Date(now).toISOString(),
    ...subject,
    run: `${plan.hash.slice(0, 12)}-${String(progress.acceptedAt)}`,
    intent: plan.intent,
    service: plan.service.name,
    serviceVersion: plan.serviceVersion,
    image: plan.image.id,
    nodes: plan.moves.map((move) => move.node),
    replaced: replaced.map((move) => move.node),
    ...(spec === undefined ? {} : { node: { name: spec.name, address: spec.address, zone: spec.zone } }),
    ...outcomeOf(end),
  };
}

function outcomeOf(end: GateEvent['end']): object {
  if (end?.kind === 'finished') return { outcome: end.outcome };
  if (end?.kind === 'halted') {
    const { subject, step, because } = end.halt;
    return { outcome: 'halted', reason: `${subject} ${step}: ${because}` };
  }
  if (end?.kind === 'paused') return { outcome: 'paused', reason: end.because };
  return end?.kind === 'blind' ? { outcome: 'unreachable', reason: end.because } : {};
}

async function runHook(
  [program = '', ...args]: readonly string[],
  input: object,
  signal: AbortSignal,
  place: HookPlace,
): Promise<CheckResult> {
  // The hook gets its own process group, so that Ctrl-C does not reach it and a cancellation can signal its children too.
  const child = spawn(program, args, { ...place, detached: true, stdio: 'pipe' });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream
      .setEncoding('utf8')
      .on('data', (text: string) => (output = (output + text).slice(-tailCharacters)));
  // Write errors are ignored, because a hook need not read its standard input.
  child.stdin.on('error', () => undefined).end(`${JSON.stringify(input)}\n`);
  signal.addEventListener('abort', () => void terminate(child));
  const closed = once(child, 'close').catch(() => undefined);
  try {
    await once(child, 'exit');
  } catch (error) {
    return { kind: 'pause', says: `cannot start ${program}: ${errorMessage(error)}` };
  }
  await Promise.race([closed, sleep(drainMs, undefined, { ref: false })]);
  for (const stream of [child.stdout, child.stderr]) stream.destroy();
  return resultOf(child, output);
}

function resultOf({ exitCode, signalCode }: ChildProcess, output: string): CheckResult {
  const status = exitCode === null ? `killed by ${String(signalCode)}` : `exit code ${String(exitCode)}`;
  const text = stripVTControlCharacters(output)
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim();
  const kind = exitCode === 0 ? 'continue' : exitCode === waitCode ? 'wait' : 'pause';
  return { kind, says: text === '' ? status : `${status}: ${text}` };
}

async function terminate({ pid }: ChildProcess): Promise<void> {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGTERM');
    await sleep(killAfterMs);
    process.kill(-pid, 'SIGKILL');
  } catch {
    // Sending a signal fails if the process group has already exited.
  }
}
