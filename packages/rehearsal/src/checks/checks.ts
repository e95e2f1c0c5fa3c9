import { clientsActiveCheck, dataChecks } from '@moult/operator/internal/traffic';
import { type Check, hasTerms, type ObservedQuorum, type ObservedTraffic } from '@moult/report/internal';
import { hasLeader, type Plan } from '@moult/rolling-upgrade/internal';
import { type Evidence, listIntervals } from './evidence.js';
import { configurationCheck } from './configuration.js';
import { detachCheck } from './detach.js';
import { hostCheck } from './host.js';
import { handoverCheck } from './leadership.js';
import { checkListedKeys, noWorkloadCheck } from './listed-keys.js';
import { loadedCheck } from './loaded.js';
import { checkOneAtATime } from './one-at-a-time.js';
import { outageCheck } from './outage.js';
import { quorumCheck } from './quorum-held.js';
import { replicaChecks } from './replicas.js';
import { checkMemberChanges, listSampledNodes } from './resize.js';
import { samplingCheck } from './sampling.js';
import { excusingWaits, rulesFor, type SpeedRules } from './speed.js';
import { successCheck } from './success.js';
import { versionChecks } from './versions.js';

/** The upgrade plan, with summaries of the members' health polls and of the client traffic. */
export interface SummedUp {
  readonly plan: Plan;
  readonly quorum: ObservedQuorum | null;
  /** Null without a workload. */
  readonly traffic: ObservedTraffic | null;
}

/**
 * Builds a rehearsal's safety checks, except those that the report package derives itself. Unlike the speed checks, they apply however busy
 * the host is. The report's `verdictOf` combines all checks. Pure.
 */
export function safetyChecks(evidence: Evidence, { plan }: Pick<SummedUp, 'plan'>): readonly Check[] {
  const { watched, run, scripted, finalized } = evidence;
  const everyMs = scripted?.sampling.everyMs;
  const whole = [...run.entries, ...(evidence.followed?.entries ?? [])];
  // Safety rule: the clients and the samples must cover a finalization too, or a pause during it would go unmeasured.
  const events = [...whole, ...(finalized === undefined ? [] : [{ at: finalized.to }])];
  return [
    ...(hasWorkload(evidence)
      ? [...writeChecks(evidence), clientsActiveCheck(watched.record, events)]
      : [noWorkloadCheck]),
    samplingCheck({
      nodes: listSampledNodes(plan),
      samples: watched.samples,
      entries: events,
      maxGapMs: evidence.maxOutageMs,
      everyMs,
    }),
    ...(plan.resize === undefined
      ? [
          checkOneAtATime({ entries: whole, samples: watched.samples, plan, everyMs }),
          ...(hasLeader(plan.service) ? [configurationCheck(watched.samples)] : []),
        ]
      : checkMemberChanges(watched.samples, plan.resize)),
    ...(evidence.expected === 'done' ? versionChecks(watched.samples, plan.serviceVersion) : []),
    ...detachCheck(evidence.detaches),
    ...hostCheck(watched.host, watched.record.schedule),
    ...evidence.scenario,
  ];
}

/** The checks of the clients' writes, for each kind of workload. */
function writeChecks(evidence: Evidence): readonly Check[] {
  const { watched, loaded, readBack: held, replicationFactor: factor, scripted } = evidence;
  const { operations } = watched.record;
  if (scripted !== undefined) return checkListedKeys(watched.record, held);
  return factor === undefined
    ? [...dataChecks(operations, held), loadedCheck(loaded)]
    : replicaChecks({ operations, held, factor, loaded: loaded.values });
}

/** Whether clients wrote during the rehearsal. Those of a description without a workload did not. Pure. */
export function hasWorkload({ scripted }: Pick<Evidence, 'scripted'>): boolean {
  return scripted === undefined || scripted.scripts !== undefined;
}

/** The speed checks, which may be undecided on an overloaded host. Pure. */
export function speedChecks(evidence: Evidence, { plan, quorum, traffic }: SummedUp): readonly Check[] {
  const { watched, run, followed, asked } = evidence;
  const { record } = watched;
  const runs = [run.entries, followed?.entries ?? []];
  const waits = excusingWaits(watched, runs);
  const by = (isAsked: boolean): SpeedRules => rulesFor(waits, isAsked ? 'clock' : 'without-waiting');
  const rules = by(asked.rest);
  // Count elections only if the service can transfer leadership and the scenario kills no leader. Otherwise extra elections are expected.
  const isHandedOver =
    plan.service.leadership === 'transfer' && evidence.leadership === 'planned' && plan.resize === undefined;
  // The default speed limits assume a small database. On a copy of real data, only a limit that the user set explicitly can fail the
  // rehearsal.
  const isCopy = evidence.environment.copy !== undefined;
  const sized = (checks: readonly Check[], isAsked: boolean): readonly Check[] =>
    isCopy && !isAsked ? checks.map(asRemark) : checks;
  const hasOutageBudget = asked.outage || asked.rest;
  const intervals = listIntervals(evidence);
  return [
    ...sized(successCheck(record, rules), asked.rest),
    ...sized(outageCheck({ record, traffic, intervals }, by(hasOutageBudget)), hasOutageBudget),
    ...(isHandedOver && quorum !== null && hasTerms(quorum) ? handoverCheck(quorum, rules) : []),
    ...(quorum === null || quorum.leaderless === true
      ? []
      : [
          quorumCheck(
            { quorum, plan, runs, record, deadlineMs: evidence.scripted?.sampling.deadlineMs },
            rules,
          ),
        ]),
  ];
}

function asRemark(check: Check): Check {
  if (check.held !== 'no') return check;
  return {
    ...check,
    held: 'undecided',
    evidence: `not judged with real data: ${check.name}; ${check.evidence}`,
  };
}
