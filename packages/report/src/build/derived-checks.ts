import { keepsInstances, type Plan, quorumOf, secondsText } from '@moult/rolling-upgrade/internal';
import type { BeforeAfter, NodeRow } from '../model/node-row.js';
import type { ObservedQuorum } from '../model/quorum.js';
import type { Check } from '../model/verdict.js';

/** The inputs of the checks that the report computes itself, such as whether every node kept its volume. */
export interface DerivedFrom {
  readonly plan: Plan;
  readonly rows: readonly NodeRow[];
  readonly quorum: ObservedQuorum | null;
  /** Whether the run finished. Only a finished run is checked for having replaced every node, because a halted one fails anyway. */
  readonly run: 'done' | 'not-done';
}

type Fact = 'volume' | 'address' | 'nodeId';

const kept: readonly (readonly [Fact, string])[] = [
  ['volume', 'every node kept its volume'],
  ['address', 'every node kept its address'],
  ['nodeId', 'every node kept its node id'],
];

/**
 * Derives checks from the observations of the nodes and the quorum, regardless of their source. A value that was not observed yields no
 * check.
 */
export function derivedChecks({ plan, rows: all, quorum, run }: DerivedFrom): readonly Check[] {
  const leaving = plan.nodes.slice(plan.resize?.to ?? Infinity);
  const rows = all.filter(({ node }) => !leaving.some(({ name }) => name === node));
  // A joining node is new, so it has no previous volume, address or node id to compare.
  const joining = new Set(plan.moves.filter(({ change }) => change === 'join').map(({ node }) => node));
  const returning = rows.filter(({ node }) => !joining.has(node));
  return [
    // A group's successor has a volume, an address and an id of its own.
    ...(plan.strategy === 'group' ? [] : kept).flatMap(([fact, name]) =>
      keptCheck(name, returning, (row) => row[fact]),
    ),
    ...(run === 'done' ? [...instances(plan, returning), ...versions(plan, rows)] : []),
    ...quorumHeld(quorum),
  ];
}

function keptCheck(
  name: string,
  rows: readonly NodeRow[],
  fact: (row: NodeRow) => BeforeAfter,
): readonly Check[] {
  const observed = rows.filter((row) => fact(row).before !== null || fact(row).after !== null);
  if (observed.length === 0) return [];
  const differs = observed.filter((row) => both(fact(row)) && fact(row).before !== fact(row).after);
  const missing = rows.filter((row) => !both(fact(row)));
  const say = (row: NodeRow): string => {
    const { before, after } = fact(row);
    return `${row.node}: ${before ?? 'unknown'} before, ${after ?? 'unknown'} after`;
  };
  if (differs.length > 0) return [{ name, held: 'no', evidence: differs.map(say).join('; ') }];
  if (missing.length > 0) return [{ name, held: 'undecided', evidence: missing.map(say).join('; ') }];
  return [{ name, held: 'yes', evidence: `${rows.length} of ${rows.length} the same before and after` }];
}

function both({ before, after }: BeforeAfter): boolean {
  return before !== null && after !== null;
}

function instances(plan: Plan, rows: readonly NodeRow[]): readonly Check[] {
  if (keepsInstances(plan) || plan.resize !== undefined)
    return keptCheck('every node kept its instance', rows, ({ instance }) => instance);
  const moved = new Set(plan.moves.map(({ node }) => node));
  const observed = rows.filter(({ node, instance }) => moved.has(node) && both(instance));
  if (observed.length === 0) return [];
  const name = 'every planned node has a new instance';
  const same = observed.filter(({ instance }) => instance.before === instance.after);
  if (same.length > 0) {
    const say = ({ node, instance }: NodeRow): string => `${node} still runs on ${instance.after ?? '?'}`;
    return [{ name, held: 'no', evidence: same.map(say).join('; ') }];
  }
  const unseen = rows.filter(({ node, instance }) => moved.has(node) && !both(instance));
  const evidence = `${observed.length} of ${observed.length + unseen.length}`;
  return [{ name, held: unseen.length === 0 ? 'yes' : 'undecided', evidence }];
}

function versions(
  { serviceVersion, service, strategy, inPlace, moves }: Plan,
  all: readonly NodeRow[],
): readonly Check[] {
  if (strategy === 'restart' && inPlace?.expectsVersion !== true) return [];
  const rows = all.filter(({ node }) => strategy !== 'restart' || moves.some((move) => move.node === node));
  const told = rows.filter(({ version }) => version.after !== null);
  if (told.length === 0) return [];
  const claim = rows.length < all.length ? 'every restarted member reports' : 'every member reports';
  const name = `${claim} ${service.name} ${serviceVersion}`;
  const other = rows.filter(({ version }) => version.after !== null && version.after !== serviceVersion);
  if (other.length > 0) {
    const evidence = other.map(({ node, version }) => `${node} reports ${version.after ?? '?'}`).join('; ');
    return [{ name, held: 'no', evidence }];
  }
  const silent = rows.filter(({ version }) => version.after === null).map(({ node }) => node);
  return silent.length > 0
    ? [{ name, held: 'undecided', evidence: `no version was reported by ${silent.join(', ')}` }]
    : [{ name, held: 'yes', evidence: `${told.length} of ${rows.length}` }];
}

function quorumHeld(quorum: ObservedQuorum | null): readonly Check[] {
  if (quorum === null || quorum.leaderless === true) return [];
  const { fewestVoters, members, samples } = quorum;
  const needed = quorumOf(members);
  const evidence = `never fewer than ${fewestVoters.voters} of ${members} voters, ${needed} needed, in ${samples} samples`;
  const held = fewestVoters.voters >= needed ? 'yes' : 'no';
  return [
    {
      name: 'the quorum held throughout',
      held,
      evidence:
        held === 'yes'
          ? evidence
          : `${fewestVoters.voters} of ${members} voters for ${secondsText(fewestVoters.to - fewestVoters.from)}, ${needed} needed`,
    },
  ];
}
