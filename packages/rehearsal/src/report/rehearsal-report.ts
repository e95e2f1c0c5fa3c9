import { summariseTraffic } from '@moult/operator/internal/traffic';
import { reportOf } from '@moult/report';
import { type Check, replacementsOf, type ReportParts, type RunReport } from '@moult/report/internal';
import { hasWorkload, safetyChecks, speedChecks } from '../checks/checks.js';
import { leftoversCheck } from '../checks/leftovers.js';
import { listSampledNodes } from '../checks/resize.js';
import type { Leftovers } from '../leftovers/leftovers.js';
import type { PhaseTime } from '../show/show.js';
import { summariseQuorum } from '../traffic/quorum-summary.js';
import { defaultSampling } from '../traffic/sampler.js';
import { type Evidence, listIntervals } from '../checks/evidence.js';

/**
 * Runs the checks on a rehearsal's observations. The linearizability check is slow, so this runs only once, and the check for leftover
 * resources is added later. Pure.
 */
export function judgeEvidence(evidence: Evidence): ReportParts {
  const { run, followed, watched, maxOutageMs, expected, asked } = evidence;
  const { entries, plan } = run;
  const intervals = listIntervals(evidence);
  const nodes = listSampledNodes(plan);
  const replacements = replacementsOf(entries);
  const { everyMs } = evidence.scripted?.sampling ?? defaultSampling;
  const quorum = summariseQuorum(watched.samples, { nodes, everyMs, replacements });
  const traffic = hasWorkload(evidence)
    ? summariseTraffic(watched.record, { maxGapMs: maxOutageMs, intervals })
    : null;
  const speed = speedChecks(evidence, { plan, quorum, traffic });
  // With `--speed-decides`, an undecided speed check prevents a pass.
  const decides = ({ held }: Check): boolean => asked.rest && held === 'undecided';
  return {
    run: run.run,
    plan,
    entries,
    expected,
    ...(followed === null ? {} : { followed }),
    releaseBefore: evidence.releaseBefore,
    images: evidence.images,
    terraform: evidence.terraform,
    terraformCalls: evidence.terraformCalls ?? [],
    finalized: evidence.finalized,
    nodes: evidence.nodes,
    faults: evidence.faults,
    environment: evidence.environment,
    traffic,
    load: evidence.load,
    quorum,
    checks: [...safetyChecks(evidence, { plan }), ...speed.filter(decides)],
    speed: speed.filter((check) => !decides(check)),
  };
}

/** Adds the durations of the phases to the findings of a rehearsal on real data. Pure. */
export function withPhases(parts: ReportParts, phases: readonly PhaseTime[]): ReportParts {
  const { environment } = parts;
  if (environment.copy === undefined) return parts;
  const copy = { ...environment.copy, phases: phases.map(({ name, ms }) => ({ name, ms })) };
  return { ...parts, environment: { ...environment, copy } };
}

/** Builds the report from the results of the checks. `left` lists the leftover resources, and is null before the cleanup. Pure. */
export function buildRehearsalReport(parts: ReportParts, left: Leftovers | null): RunReport {
  const after = left === null ? [] : leftoversCheck(left);
  return reportOf({ ...parts, checks: [...parts.checks, ...after] });
}
