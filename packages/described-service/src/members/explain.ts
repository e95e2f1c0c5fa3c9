import type { MemberState, MemberTrace } from './query.js';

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

function conclusions({
  version,
  leader,
  voters,
  position,
  member,
  same,
  problems,
  unmet,
}: MemberState): readonly string[] {
  const values = { version, leader: leader ?? 'none', voters: voters.join(', '), position, member, same };
  return [
    ...Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [`${key}: ${String(value)}`],
    ),
    ...unmet.map(({ setting, value, because }) => `unsafe: ${setting} is ${value}: ${because}`),
    ...(problems.length === 0 ? ['healthy'] : problems.map((problem) => `NOT healthy: ${problem}`)),
  ];
}
