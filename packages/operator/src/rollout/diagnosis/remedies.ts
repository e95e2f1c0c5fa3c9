import {
  describeFailures,
  describeProblems,
  listProblems,
  type MemberFailure,
  type MemberProblem,
  type Observation,
  scarceDisks,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import type { CommandHints } from '../../messages/command-hints.js';
import { shellWord } from '../../messages/shell-word.js';
import { nameSetting } from '../../account/settings/sources.js';

/** The advice for one cause. */
export interface Advice {
  readonly sentence: string;
  readonly next?: NextStep;
  /** `in-place`: `next` cures the cause, and changes no instance. `new-instance`: it may cure the cause. `inspect`: the operator must find the cure. `wait`: it may pass. */
  readonly cure: 'in-place' | 'inspect' | 'new-instance' | 'wait';
  /** The node that gets the new instance. */
  readonly trial?: string;
}

/** A line for each member whose problems were reported. Pure. */
export function describeCauses({ service }: Pick<Observation, 'service'>): readonly string[] {
  return service.members
    .filter(({ answer }) => answer.problems !== undefined)
    .map((member) => `${member.node} is unhealthy: ${describeProblems(listProblems(member))}`);
}

/**
 * Ends a wait for the members outside a run, if one of them has failed.
 * @throws {CommandFailed} (3)
 */
export function refuseFailedMembers(failures: readonly MemberFailure[], hints: CommandHints): void {
  if (failures.length === 0) return;
  const lines = [`${describeFailures(failures)}.`, 'Waiting cannot help, so the command has stopped.'];
  throw CommandFailed.of('member-unhealthy', 3, lines, hints.other('status'));
}

/** Advises a larger volume if one is full, even if its member is still healthy. Null otherwise. Pure. */
export function adviseGrowth(hints: CommandHints, seen: Observation): Advice | null {
  const nodes = new Set(
    [
      ...scarceDisks(seen).filter(({ disk, state }) => disk === 'data' && state === 'full'),
      ...seen.service.members.filter((member) =>
        listProblems(member).some(({ kind }) => kind === 'disk-full'),
      ),
    ].map(({ node }) => node),
  );
  if (nodes.size === 0) return null;
  const sizes = seen.guests.map(({ answer }) =>
    answer.kind === 'answered' ? (answer.disks?.data?.bytes ?? 0) : 0,
  );
  // Half as much again lasts for a while, which matters because EC2 limits how often a volume is modified.
  const sizeGiB = String(Math.max(2, Math.ceil((1.5 * Math.max(0, ...sizes)) / 2 ** 30)));
  const setting = nameSetting('dataVolumeGiB', hints);
  return {
    sentence: `To make room on ${[...nodes].sort().join(', ')}, raise ${setting}, for example to ${sizeGiB}.`,
    next: hints.other('upgrade', hints.setting === undefined ? `${setting} ${sizeGiB}` : ''),
    cure: 'in-place',
  };
}

/** Advises a new machine for a service that keeps failing without a known remedy. Its member is down already, and keeps its data. */
function adviseTrial(hints: CommandHints, node: string): Advice {
  return {
    sentence: `${node}: A new machine keeps its data, and discards every change that was made by hand on its root disk. To find the cause first: ${hints.other('logs', `${node} --since 15m`).text}`,
    next: hints.other('replace', node),
    cure: 'new-instance',
    trial: node,
  };
}

/** The advice for a member's problem, other than a larger volume. `mayTryMachine` allows a new instance for a crash. Pure. */
export function adviseOnProblem(
  hints: CommandHints,
  node: string,
  { kind, remedy }: MemberProblem,
  mayTryMachine = false,
): Advice {
  if (mayTryMachine && remedy === undefined && ['bad-setting', 'crashing'].includes(kind))
    return adviseTrial(hints, node);
  if (remedy?.command !== undefined) {
    const { via, words } = remedy.command;
    const [sentence, line] = [`${node}: ${remedy.instruction}`, words.map(shellWord).join(' ')];
    // The words of `ssh` are joined into one line for the node's shell.
    return {
      sentence,
      next: hints.other(via, via === 'connect' ? `-- ${line}` : `${node} -- ${line}`),
      cure: 'in-place',
    };
  }
  if (kind === 'catching-up')
    return {
      sentence: `${node} is catching up. Wait, and read its log if it makes no progress.`,
      next: hints.other('logs', `${node} --since 15m`),
      cure: 'wait',
    };
  const instruction = remedy?.instruction ?? describeInspection(kind, hints.other('replace', node).text);
  return {
    sentence: `${node}: ${instruction}`,
    next: hints.other('logs', `${node} --since 15m`),
    cure: kind === 'no-quorum' ? 'wait' : 'inspect',
  };
}

function describeInspection(kind: MemberProblem['kind'], replace: string): string {
  if (kind === 'bad-setting')
    return `Correct the setting, and restart the service. If the setting was changed by hand on the root disk, a new machine discards it: ${replace}`;
  if (kind === 'wrong-version') return 'Its image does not fit the data. Return to the image that wrote it.';
  if (kind === 'damaged-data' || kind === 'stale-data')
    return 'Its data may still be usable, so none is discarded on advice. Check its image and the other problems first.';
  if (kind === 'access-denied')
    return 'It may lack the latest change of the login. Read its log. A new machine would not help.';
  if (kind === 'volume-stalled')
    return `The member returns by itself when its volume does, so check the volume's status in EC2. If you cannot wait, stop its instance, which also ends any leadership that it has, and run: ${replace}`;
  if (kind === 'blocked') return 'Remove what blocks it. A new machine would not help.';
  return `The cause is unknown, so read its log. Only if that shows a fault of this machine, run: ${replace}`;
}
