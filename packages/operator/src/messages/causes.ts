import type { Verdict } from '@moult/rolling-upgrade/internal';

/** A shorter text (characters) is repeated, because a reference to it would save nothing. */
const minRepeatedLength = 40;

/** Puts the members' own problems before the gates that they fail, and names a problem that several members have only once. Pure. */
export function orderCauses(verdicts: readonly Verdict[]): readonly Verdict[] {
  const causes = verdicts.filter(isMemberCause);
  const merged = [...Map.groupBy(causes, ({ says }) => splitCause(says).problem)].flatMap(
    ([problem, group]) => {
      const nodes = group.map(({ says }) => splitCause(says).node).join(', ');
      return group.slice(0, 1).map((first) => ({ ...first, says: `${nodes}: ${problem}` }));
    },
  );
  return [...merged, ...verdicts.filter((one) => !isMemberCause(one))];
}

/** Whether a verdict is a member's own problem, in the form `NODE: PROBLEM`. Pure. */
export function isMemberCause({ on, says }: Verdict): boolean {
  return on === 'member-health' && /^\S+: /.test(says);
}

function splitCause(says: string): { readonly node: string; readonly problem: string } {
  const at = says.indexOf(': ');
  return { node: says.slice(0, at), problem: says.slice(at + 2) };
}

/** Replaces the end of each line, from a colon on, by a reference if an earlier line has the same long text. Pure. */
export function omitRepeatedCauses(lines: readonly string[]): readonly string[] {
  return lines.map((line, at) => {
    const earlier = lines.slice(0, at).join('\n');
    const start = [...line.matchAll(/: /g)]
      .map(({ index }) => index + 2)
      .find((from) => {
        // One sentence may quote a log's line that another one only appends.
        const cause = line.slice(from).replaceAll(/^"|[".]+$/g, '');
        return cause.length >= minRepeatedLength && earlier.includes(cause);
      });
    return start === undefined ? line : `${line.slice(0, start)}as above`;
  });
}
