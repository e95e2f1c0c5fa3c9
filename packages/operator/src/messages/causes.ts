import type { StepName, Verdict, Wait } from '@moult/rolling-upgrade/internal';

/** A shorter text (characters) is repeated, because a reference to it would save nothing. */
const minRepeatedLength = 40;

/** The steps that wait only for a machine or a volume. */
const machineSteps: ReadonlySet<StepName> = new Set<StepName>([
  'attach-volume',
  'complete-snapshot',
  'detach-volume',
  'launch',
  'mount-volume',
  'move-address',
  'replace-root',
  'snapshot-root',
  'snapshot-volume',
  'test-replacement',
]);

/** The verdicts that a step waits for. A member's problem, such as the one that a repair is about to cure, delays no machine. Pure. */
export function listAwaited({ step, for: open }: Wait): readonly Verdict[] {
  const own = open.filter((one) => !isMemberCause(one));
  return machineSteps.has(step) && own.length > 0 ? own : open;
}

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

/** Replaces the end of each line, from a colon on, or a quotation in it by a reference if an earlier line has the same long text. Pure. */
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
    if (start !== undefined) return `${line.slice(0, start)}as above`;
    return line.replaceAll(/(?<=: )"[^"]+"/g, (quote) =>
      quote.length >= minRepeatedLength && earlier.includes(quote) ? 'as above' : quote,
    );
  });
}
