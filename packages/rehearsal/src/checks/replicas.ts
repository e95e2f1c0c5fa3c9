import { type FinalReads, isAcknowledgedWrite, type Operation } from '@moult/history-checker/internal';
import type { ReadBack } from '@moult/operator/internal/traffic';
import type { Check } from '@moult/report/internal';
import { clockText } from '@moult/rolling-upgrade/internal';

/** The evidence for judging the rehearsal of a service without a leader. */
export interface ReplicaEvidence {
  readonly operations: readonly Operation[];
  /** The values that were written before the upgrade. */
  readonly loaded: ReadonlyMap<string, string>;
  readonly held: ReadBack;
  readonly factor: number;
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

/**
 * Builds the durability and availability checks for a leaderless service. The report's headline looks up the first two checks by name.
 * Pure.
 */
export function replicaChecks(evidence: ReplicaEvidence): readonly Check[] {
  const { held, factor, operations } = evidence;
  const values = acknowledgedValues(evidence);
  const onAtLeast = (name: string, copies: number): Check => {
    if (held.kind === 'unreadable')
      return { name, held: 'undecided', evidence: `${held.member} could not be read: ${held.because}` };
    const [first, ...others] = findUnderReplicatedKeys(values, held.members, copies);
    if (first === undefined)
      return {
        name,
        held: 'yes',
        evidence: `${values.size} keys, each on at least ${copies} of ${held.members.size} nodes`,
      };
    return {
      name,
      held: 'no',
      evidence: `${others.length + 1} of ${values.size} keys are on fewer than ${copies} nodes, ${first} first`,
    };
  };
  return [
    onAtLeast('no acknowledged write was lost', 1),
    onAtLeast('every key is on each of its replicas, without read repair', factor),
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
