import type { Reason } from '@moult/service';

/** Something that a look at a cluster found out, and that decides whether Moult can upgrade it. `refused` blocks the upgrade; the operator has to judge a `warning`. */
export type Finding = FindingText &
  ({ readonly kind: 'fact' | 'warning' } | { readonly kind: 'refused'; readonly reason: Reason });

interface FindingText {
  /** Absent: it is about the cluster. */
  readonly node?: string;
  /** A sentence. */
  readonly says: string;
  /** How to mend it: a sentence, or lines to write. */
  readonly next?: string;
}

/** The reason codes of the findings that block the upgrade. */
export function obstacleReasons(findings: readonly Finding[]): readonly Reason[] {
  return findings.flatMap((finding) => (finding.kind === 'refused' ? [finding.reason] : []));
}

const marks = { refused: '✗', warning: '!', fact: '·' } as const;
const order = ['refused', 'warning', 'fact'] as const;

/** Findings as lines for a person, what stands in the way first. What holds for several nodes is said once. Pure. */
export function findingLines(findings: readonly Finding[]): readonly string[] {
  const same = new Map<string, Finding[]>();
  for (const finding of findings) {
    const key = JSON.stringify([finding.kind, finding.says, finding.next]);
    same.set(key, [...(same.get(key) ?? []), finding]);
  }
  const groups = [...same.values()];
  return order.flatMap((kind) =>
    groups.flatMap((group) => {
      const [first] = group;
      if (first?.kind !== kind) return [];
      const nodes = [...new Set(group.flatMap(({ node }) => node ?? []))];
      const who = nodes.length === 0 ? '' : `${nodes.join(', ')}: `;
      const next = (first.next ?? '').split('\n').filter((line) => line !== '');
      return [`${marks[kind]} ${who}${first.says}`, ...next.map((line) => `    ${line}`)];
    }),
  );
}
