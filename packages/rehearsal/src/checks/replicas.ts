import { type FinalReads, isAcknowledgedWrite, type Operation } from '@moult/history-checker';
import type { Check } from '@moult/report';
import { clockText } from '@moult/rolling-upgrade';
import type { ReadBack } from '../traffic/read-back.js';

/** The time before a member was killed, in which it acknowledged writes that it may not have synced to disk. */
export interface UnsyncedSpan {
  readonly node: string;
  readonly from: number;
  readonly to: number;
  /** The keys of which the member is a replica. While they are unknown, it may lack none. */
  readonly ownedKeys?: ReadonlySet<string> | undefined;
}

/** The evidence for judging the rehearsal of a service without a leader. */
export interface ReplicaEvidence {
  readonly operations: readonly Operation[];
  /** The values that were written before the upgrade. */
  readonly loaded: ReadonlyMap<string, string>;
  readonly held: ReadBack;
  readonly factor: number;
  readonly unsynced?: UnsyncedSpan | undefined;
}

const unsyncedRemark = 'that the killed member had not synced and that need a repair';

/** The check that passed although a killed member lacks some keys, if any. Pure. */
export function findUnsyncedCheck(checks: readonly Check[]): Check | undefined {
  return checks.find(({ evidence }) => evidence.endsWith(unsyncedRemark));
}

/** The values that the cluster has acknowledged, by key. Every key is written once. Pure. */
export function acknowledgedValues({
  operations,
  loaded,
}: Pick<ReplicaEvidence, 'loaded' | 'operations'>): ReadonlyMap<string, string> {
  const written = operations.flatMap((one) =>
    one.kind === 'write' && isAcknowledgedWrite(one) && one.value !== null
      ? [[one.key, one.value] as const]
      : [],
  );
  return new Map([...loaded, ...written]);
}

/** The keys whose value is on fewer than `copies` members. Pure. */
export function findUnderReplicatedKeys(
  values: ReadonlyMap<string, string>,
  members: FinalReads,
  copies: number,
): readonly string[] {
  const all = [...members.values()];
  return [...values].flatMap(([key, value]) =>
    all.filter((held) => held.get(key)?.value === value).length < copies ? key : [],
  );
}

/** The keys that only a killed member lacks, and that it may have acknowledged without a sync. No hint exists for such a write. */
function findUnsyncedKeys({ operations, held, factor, unsynced }: ReplicaEvidence): ReadonlySet<string> {
  if (unsynced === undefined || held.kind === 'unreadable') return new Set();
  const recent = operations.filter(({ start, end = start }) => start <= unsynced.to && end >= unsynced.from);
  const values = acknowledgedValues({ operations: recent, loaded: new Map() });
  const others = new Map([...held.members].filter(([node]) => node !== unsynced.node));
  const missingElsewhere = new Set(findUnderReplicatedKeys(values, others, factor - 1));
  return new Set(
    findUnderReplicatedKeys(values, held.members, factor).filter(
      (key) => unsynced.ownedKeys?.has(key) === true && !missingElsewhere.has(key),
    ),
  );
}

/**
 * Builds the durability and availability checks for a leaderless service. The report's headline looks up the first two checks by name.
 * Pure.
 */
export function replicaChecks(evidence: ReplicaEvidence): readonly Check[] {
  const { held, factor, operations } = evidence;
  const values = acknowledgedValues(evidence);
  const onAtLeast = (name: string, copies: number, exempt: ReadonlySet<string> = new Set()): Check => {
    if (held.kind === 'unreadable')
      return { name, held: 'undecided', evidence: `${held.member} could not be read: ${held.because}` };
    const [first, ...others] = findUnderReplicatedKeys(values, held.members, copies).filter(
      (key) => !exempt.has(key),
    );
    const exception = exempt.size === 0 ? '' : `, except ${exempt.size} ${unsyncedRemark}`;
    if (first === undefined)
      return {
        name,
        held: 'yes',
        evidence: `${values.size} keys, each on at least ${copies} of ${held.members.size} nodes${exception}`,
      };
    return {
      name,
      held: 'no',
      evidence: `${others.length + 1} of ${values.size} keys are on fewer than ${copies} nodes, ${first} first`,
    };
  };
  return [
    onAtLeast('no acknowledged write was lost', 1),
    onAtLeast(
      'every key is on each of its replicas, without read repair',
      factor,
      findUnsyncedKeys(evidence),
    ),
    availabilityCheck(operations),
  ];
}

function availabilityCheck(operations: readonly Operation[]): Check {
  const name = 'enough replicas were up for every request';
  const [first, ...others] = operations.filter(({ outcome }) => outcome === 'failed');
  if (first === undefined)
    return {
      name,
      held: 'yes',
      evidence: `none of ${operations.length} requests was refused as unavailable`,
    };
  const evidence = `${others.length + 1} requests were refused as unavailable, first one from ${first.client} at ${clockText(first.start)}`;
  return { name, held: 'no', evidence };
}
