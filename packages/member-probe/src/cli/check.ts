import type { AnyHealth, MemberNumbers } from '../health/health.js';
import type { Probe, WritingClient } from './probe.js';
import { isAccessDenied } from './render.js';
import { exits, type ProgramContext } from './program-context.js';
import { spelledOut, terminalLine } from './terminal-line.js';

/** Options of the `check` command. */
export interface CheckOptions {
  readonly json: boolean;
  readonly timeoutMs: number;
}

/** Checks the cluster once, prints one sentence or one JSON document, and returns the exit code. */
export async function check<Client extends WritingClient, Reason, Numbers extends MemberNumbers>(
  { look, wording }: Pick<Probe<Client, Reason, Numbers>, 'look' | 'wording'>,
  clients: readonly Client[],
  { json, timeoutMs }: CheckOptions,
  { out, err, stop, now }: ProgramContext,
): Promise<number> {
  const health = await look(clients, { now, signal: stop, deadlineMs: timeoutMs, how: 'once' });
  const sentences = health.reasons.map((reason) => wording.describe(reason));
  if (json) {
    out.write(`${spelledOut(JSON.stringify({ ...health, sentences }))}\n`);
  } else {
    (health.kind === 'healthy' ? out : err).write(`${terminalLine(sentenceOf(health, sentences))}\n`);
    if (isAccessDenied(health) && wording.toBeLetIn !== undefined) err.write(`next: ${wording.toBeLetIn}\n`);
  }
  if (health.kind === 'healthy') return exits.healthy;
  return isUnknown(health) ? exits.usage : exits.unhealthy;
}

/** Whether the cluster's health is unknown: no member reported its state, and at least one denied access. */
function isUnknown(health: AnyHealth): boolean {
  return isAccessDenied(health) && health.members.every(({ kind }) => kind === 'unknown');
}

/** The result of the check as one sentence. */
function sentenceOf(health: AnyHealth, sentences: readonly string[]): string {
  const { kind, leader, term, voters, failureTolerance, notes = [] } = health;
  if (kind === 'unhealthy')
    return `${isUnknown(health) ? 'Unknown' : 'Unhealthy'}: ${[...sentences, ...notes].join('; ')}.`;
  const led = `the leader is ${leader ?? 'unknown'} in term ${String(term)}, with ${String(voters.length)} voters`;
  return `Healthy: ${led}, all healthy; ${String(failureTolerance)} may be lost.${notes.map((note) => ` ${note}.`).join('')}`;
}
