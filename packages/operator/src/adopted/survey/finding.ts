import type { Reason } from '@moult/service';

/** The ways in which Moult can change an adopted cluster: `restart`, with `--reboot`, with `--run`, `upgrade`, and `upgrade` through a group. */
export const strategies = ['restart', 'reboot', 'run', 'upgrade', 'group'] as const;

/** The strategies that stop a member, and need it to return. */
export const returningStrategies: readonly Strategy[] = ['restart', 'reboot', 'run', 'upgrade'];

/** One of {@link strategies}. */
export type Strategy = (typeof strategies)[number];

/** A result of surveying a cluster. `refused` blocks the strategies that it concerns; the operator has to judge a `warning`. */
export type Finding = FindingText &
  ({ readonly kind: 'fact' | 'warning' } | { readonly kind: 'refused'; readonly reason: Reason });

interface FindingText {
  /** The node that the finding is about; absent if it concerns the whole cluster. */
  readonly node?: string;
  /** The description of the finding, as one sentence. */
  readonly says: string;
  /** The remedy: a sentence, or lines to add to a file. */
  readonly next?: string;
  /** The only strategies that it concerns. Absent if it concerns all. */
  readonly strategies?: readonly Strategy[];
  /** For a blocker about data that a strategy would lose: the name with which `--accept-loss` accepts that. */
  readonly loss?: string;
}

/** Turns the blockers whose loss the operator has named into warnings. Pure. */
export function acceptLosses(
  findings: readonly Finding[],
  accepted: readonly string[] = [],
): readonly Finding[] {
  return findings.map((finding) => {
    const { node, says, loss, strategies: only } = finding;
    if (loss === undefined || !accepted.includes(loss)) return finding;
    return {
      kind: 'warning',
      ...(node === undefined ? {} : { node }),
      ...(only && { strategies: only }),
      says,
      next: 'That is accepted with --accept-loss.',
    };
  });
}

/** Limits findings to one strategy. Pure. */
export function limitTo(strategy: Strategy, findings: readonly Finding[]): readonly Finding[] {
  return findings.map((finding) => ({ ...finding, strategies: [strategy] }));
}

/** The findings that block any of these strategies. Pure. */
export function selectBlockers(
  findings: readonly Finding[],
  wanted: readonly Strategy[],
): readonly Finding[] {
  return findings.filter(
    (finding) => finding.kind === 'refused' && listConcerned(finding).some((one) => wanted.includes(one)),
  );
}

/** The strategies that a finding concerns. A unit that leaves its cluster when it stops does no harm to a member that is removed. Pure. */
export function listConcerned(finding: Finding): readonly Strategy[] {
  const leaves = finding.kind === 'refused' && finding.reason === 'unit-leaves-cluster';
  return finding.strategies ?? (leaves ? returningStrategies : strategies);
}

/** The reason codes of the blockers among some findings. */
export function obstacleReasons(findings: readonly Finding[]): readonly Reason[] {
  return findings.flatMap((finding) => (finding.kind === 'refused' ? [finding.reason] : []));
}

const marks = { refused: '✗', warning: '!', fact: '·' } as const;
const order = ['refused', 'warning', 'fact'] as const;

/** Formats findings, blockers first. Identical findings of several nodes are merged. Pure. */
export function findingLines(findings: readonly Finding[]): readonly string[] {
  const same = Map.groupBy(findings, ({ kind, says, next }) => JSON.stringify([kind, says, next]));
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

/** A finding that blocks the adoption. Pure. */
export function createBlocker(reason: Reason, says: string, next?: string): Finding {
  return { kind: 'refused', reason, says, ...(next === undefined ? {} : { next }) };
}
