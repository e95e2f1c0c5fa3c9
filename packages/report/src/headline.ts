import { serviceTitles } from './built-in.js';
import type { ImageFacts } from './model/change.js';
import type { RunReport } from './model/report.js';
import { duration, formatRate, grouped, plural } from './words.js';

/** Whether acknowledged writes survived the run. `unknown` is never shown as zero. */
interface LostWrites {
  readonly kind: 'none' | 'check-failed' | 'unknown';
  /** The short form of the result: `0 of 2,957`, `check failed`, `not checked` or `not confirmed`. */
  readonly value: string;
  /** A short explanation of the result, such as `read back from every member`. */
  readonly note: string;
  /** The result as a phrase, such as `0 of 2,957 acknowledged writes lost`. */
  readonly sentence: string;
}

/** The main results of a run, worded once for both the HTML report and the terminal. */
export interface Headline {
  /** `Consul 1.7.3 → 1.8.7`, with the versions that the nodes reported. */
  readonly versions: string;
  readonly lostWrites: LostWrites;
  /** The longest time without an acknowledged write, its limit and the step it overlaps most; null without traffic. */
  readonly writePause: { readonly value: string; readonly note: string } | null;
  /** The longest time that a node was not a voter, and that node; null if the members were not sampled. */
  readonly nodeOut: { readonly value: string; readonly note: string } | null;
  /** The rate that the heavy load reached, and its aim; null without one. */
  readonly load: { readonly value: string; readonly note: string } | null;
}

/** The main results of a run. Pure. */
export function headlineOf(report: RunReport): Headline {
  return {
    versions: versionChange(report),
    lostWrites: lostWrites(report),
    writePause: writePause(report),
    nodeOut: nodeOut(report),
    load: describeLoad(report),
  };
}

function versionChange({ plan, nodes, changed, stop }: RunReport): string {
  const service = serviceTitles[plan.service] ?? plan.service;
  const reported = (when: 'before' | 'after'): string =>
    [...new Set(nodes.flatMap(({ version }) => version[when] ?? []))].sort().join(' and ');
  const [before, after] = [reported('before'), reported('after')];
  if (plan.intent === 'scale') {
    const sizes = [plan.skipped.length, plan.nodes];
    return `${service} ${plan.serviceVersion}, ${(plan.moves[0]?.place === 'absent' ? sizes : sizes.toReversed()).join(' → ')} nodes`;
  }
  if (before === '') return `${service} ${after}`.trim();
  if (after === '') return `${service} ${before} → unknown version`;
  if (before !== after) return `${service} ${before} → ${after}`;
  if (after !== plan.serviceVersion)
    return `${service} stays at ${after} (${plan.serviceVersion} was planned)`;
  const system = stop === null ? systemChange(changed.image.from, changed.image.to) : null;
  if (system === null) return `${service} ${after}, version unchanged`;
  return `${service} ${after}, only the operating system changes (${system})`;
}

/** `Debian 11 → 12`; null unless both base images are known to be different releases of Debian. */
function systemChange(from: ImageFacts | null, to: ImageFacts): string | null {
  const [before, after] = [from, to].map((image) => /^debian-(\d+)\b/.exec(image?.base ?? '')?.[1]);
  return before === undefined || after === undefined || before === after
    ? null
    : `Debian ${before} → ${after}`;
}

/** The names of the two checks for lost writes. Stored reports identify checks only by name, so these must not change. */
const readBackCheck = 'no acknowledged write was lost';
const historyCheck = 'the history is linearizable';

/** The name of a check that only a workload of scripts has. */
const scriptCheck = 'workload.write had keys acknowledged';

function lostWrites({ checks, traffic, quorum }: RunReport): LostWrites {
  const result = (name: string) => checks.find((check) => check.name === name)?.held;
  const other = (kind: LostWrites['kind'], value: string, note: string): LostWrites => ({
    kind,
    value,
    note,
    sentence: `lost writes: ${value} (${note})`,
  });
  const readBack = result(readBackCheck);
  if (readBack === 'no') return other('check-failed', 'check failed', 'members hold missing or wrong values');
  const acknowledged = traffic?.writes.acknowledged ?? 0;
  if (acknowledged === 0) return other('unknown', 'not checked', 'no writes to read back');
  const isScripted = result(scriptCheck) !== undefined;
  const note = isScripted ? 'read back by workload.list' : 'read back from every member';
  if (readBack !== 'yes') return other('unknown', 'not checked', `not ${note}`);
  // The final read-back checks only each key's last write, so earlier losses need the linearizability check. Scripts and the clients of a
  // leaderless service do not need it, because they write each key only once.
  if (result(historyCheck) !== 'yes' && quorum?.leaderless !== true && !isScripted)
    return other('unknown', 'not confirmed', 'the history was not shown to be linearizable');
  const value = `0 of ${grouped(acknowledged)}`;
  const sentence = `${value} acknowledged write${acknowledged === 1 ? '' : 's'} lost`;
  return { kind: 'none', value, note, sentence };
}

function writePause({ traffic }: RunReport): Headline['writePause'] {
  const gap = traffic?.gaps[0];
  if (traffic === null || gap === undefined) return null;
  const [step] = gap.during;
  const during = step === undefined ? '' : `; during ${step.name}`;
  return { value: duration(gap.ms), note: `${duration(traffic.maxGapMs)} allowed${during}` };
}

function nodeOut({ quorum }: RunReport): Headline['nodeOut'] {
  if (quorum === null) return null;
  const [longest] = [...quorum.nodes].sort((a, b) => b.outMs - a.outMs);
  if (longest === undefined || longest.outMs === 0) return { value: duration(0), note: 'no node was out' };
  const absences = longest.out.length > 1 ? `, in ${plural(longest.out.length, 'absence')}` : '';
  return { value: duration(longest.outMs), note: `${longest.node}${absences}` };
}

function describeLoad({ load }: RunReport): Headline['load'] {
  if (load === undefined) return null;
  const { unit, aimPerSecond, reachedPerSecond } = load;
  return { value: formatRate(reachedPerSecond, unit), note: `the aim was ${formatRate(aimPerSecond, unit)}` };
}
