import {
  type RehearsalRecord,
  removeRehearsalRecord,
  type ResolvedCluster,
  writeRehearsalRecord,
} from '@moult/operator/internal';
import type { RunReport } from '@moult/report/internal';
import type { RehearsalResult } from '../report/result.js';

/** A rehearsed change to a cluster definition, and where to write the record of the rehearsal that `apply` can require. */
export interface RecordRequest extends Pick<
  RehearsalRecord,
  'cloud' | 'descriptionDigest' | 'moult' | 'scenario' | 'substitutions'
> {
  /** The old and new cluster definitions as written, before the rehearsal substituted any value. */
  readonly from: ResolvedCluster;
  readonly to: ResolvedCluster;
  /** Whether the scenario ends with every node upgraded. */
  readonly completesUpgrade: boolean;
  readonly home: string;
  /** The path given with `--record`, to which a copy of the record is written. */
  readonly copy: string | undefined;
}

/**
 * Writes or removes the record that a change was rehearsed, and adds that to the result. Safety rule: only a passed rehearsal that
 * completed the upgrade leaves a record, and a failed one removes an earlier record of the same change.
 */
export async function recordResult(
  request: RecordRequest,
  result: RehearsalResult,
  now: Date,
): Promise<RehearsalResult> {
  if (result.kind === 'stopped') return result;
  const isPassed = result.kind === 'judged' && result.outcome.verdict.kind === 'passed';
  if (!isPassed) await removeRehearsalRecord(request.home, request, request.copy);
  if (result.kind !== 'judged') return result;
  const { cloud, descriptionDigest, moult, scenario, completesUpgrade } = request;
  const [before, after] = [
    versionOf(result.report, 'before', request.from),
    versionOf(result.report, 'after', request.to),
  ];
  const from = { definition: request.from, serviceVersion: before };
  const to = { definition: request.to, serviceVersion: after };
  const isComplete = isPassed && completesUpgrade;
  const versions = (isComplete ? [from, to] : [from]).flatMap(({ definition: { service }, serviceVersion }) =>
    serviceVersion === service.version
      ? []
      : [`The service version was ${service.name} ${serviceVersion} instead of ${service.version}.`],
  );
  const substitutions = [...new Set([...versions, ...request.substitutions])];
  if (!isComplete) return { ...result, outcome: { ...result.outcome, substitutions, record: null } };
  const passed = now.toISOString();
  const record = {
    version: 1,
    from,
    to,
    descriptionDigest,
    moult,
    scenario,
    cloud,
    substitutions,
    finalized: result.outcome.finalized?.target,
    passed,
  } as const;
  const path = await writeRehearsalRecord(request.home, record, request.copy);
  const written = { path, counts: versions.length === 0 };
  return { ...result, outcome: { ...result.outcome, substitutions, record: written } };
}

/**
 * Returns the service version that all members reported. If they disagree or one did not respond, it returns a text such as `3.5.16 and
 * unknown`, so that the record is not valid for any real version.
 */
function versionOf({ nodes }: RunReport, when: 'after' | 'before', definition: ResolvedCluster): string {
  // A node that a resize adds or removes has a version on one side only.
  const members = nodes.filter(({ node }) => Number(/\d+$/.exec(node)?.[0] ?? 0) <= definition.nodes);
  return [...new Set(members.map(({ version }) => version[when] ?? 'unknown'))].join(' and ');
}
