import { describeDowntime } from '@moult/rolling-upgrade/internal';
import type { MemberTrace } from './query.js';
import type { MemberState } from './state.js';

/** Formats a member's responses and the state derived from them. Responses are truncated to `maxLength` characters. Pure. */
export function explainMember({ node, calls, state }: MemberTrace, maxLength: number): readonly string[] {
  return [
    node,
    ...calls.flatMap(({ name, call, answer }) => [
      `  ${name}: ${call}`,
      `    ${answer.length > maxLength ? `${answer.slice(0, maxLength)}…` : answer}`,
    ]),
    ...(typeof state === 'string' ? [`NOT healthy, its state is unknown: ${state}`] : conclusions(state)).map(
      (line) => `  → ${line}`,
    ),
  ];
}

/** Names the rows of `healthy` that hold on no member. Such a row is often a condition that was meant to be part of another. Pure. */
export function explainUnusedRows(traces: readonly MemberTrace[]): readonly string[] {
  const all = traces.flatMap(({ state }) => (typeof state === 'string' ? [] : [state.rows ?? []]));
  return (all[0] ?? []).flatMap((failed, at) =>
    all.some((rows) => rows[at]?.length === 0)
      ? []
      : `healthy row ${String(at + 1)} holds on no member: ${failed.join('; ')}. Rows are alternatives: conditions that must all hold belong in one row.`,
  );
}

function conclusions(state: MemberState): readonly string[] {
  const { version, leader, position, member, same, problems, unmet } = state;
  const voters = state.voters.join(', ');
  const values = {
    version,
    ...(state.isLeaderless ? { members: voters } : { leader: leader ?? 'none', voters, position }),
    nonVoters: state.nonVoters && (state.nonVoters.join(', ') || 'none'),
    member,
    same,
    role: state.role?.name,
    safeToStop: verdict(state.safeToStop),
    'safeToStop.downtime': state.downtime && (describeDowntime(state.downtime) || 'none'),
    caughtUp: verdict(state.caughtUp),
    'safeToUpgrade, for all steps': verdict(state.safeToUpgrade?.filter((one) => one !== null)),
    ...explainRemoval(state),
    marker: state.marker === undefined ? undefined : 'found',
    'finalize.done': state.finalize,
  };
  return [
    ...Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [`${key}: ${String(value)}`],
    ),
    ...unmet.map(({ setting, value, because }) => `unsafe: ${setting} is ${value}: ${because}`),
    ...(problems.length === 0 ? ['healthy'] : problems.map(({ message }) => `NOT healthy: ${message}`)),
  ];
}

function verdict(failed?: readonly string[]): string | undefined {
  return failed && (failed.length === 0 ? 'yes' : `no: ${failed.join('; ')}`);
}

function explainRemoval({ node, peers, removePeer }: MemberState): Record<string, string | undefined> {
  if (removePeer === undefined) return {};
  return {
    'removePeer.id': peers.find(({ name }) => name === node)?.id,
    'removePeer.checks': typeof removePeer === 'string' ? `unknown: ${removePeer}` : verdict(removePeer),
  };
}
