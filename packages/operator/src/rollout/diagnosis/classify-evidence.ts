import { describeStall, type MemberProblem } from '@moult/rolling-upgrade/internal';
import { type LogSignature, redactLog, type UnitDiagnostics } from '@moult/service';
import { findCause } from './find-cause.js';
import { longestStartSeconds, type UnitEvidence } from './unit-evidence.js';

/** Errors of the operating system. Safety rule: they precede a service's own signatures, because services also report them as corruption. */
const systemErrors: readonly LogSignature[] = [
  {
    pattern: /Input\/output error|Read-only file system/i,
    kind: 'machine-fault',
    message: "its disk returns errors (if they persist on a new machine, check the volume's status in EC2)",
  },
  {
    // Services deny their clients' requests with the same words, in lower case and without a path.
    pattern: /Permission denied| \/\S+: permission denied|AccessDeniedException/,
    kind: 'blocked',
    message: 'it may not access one of its files',
    remedy: { instruction: "Give the file back to the service's user, and restart the service." },
  },
  {
    pattern:
      /No space left on device|Too many open files|Cannot allocate memory|java\.lang\.OutOfMemoryError/i,
    kind: 'crashing',
    message: 'it has run out of a resource',
  },
];

/** Adds the signatures that apply to every service. Pure. */
export function addSystemErrors(diagnostics: UnitDiagnostics): UnitDiagnostics {
  return { ...diagnostics, signatures: [...systemErrors, ...diagnostics.signatures] };
}

/** The problem that a unit of an unhealthy member shows, or null. `secrets` are removed from quoted lines. Pure. */
export function classifyEvidence(
  evidence: UnitEvidence,
  diagnostics: UnitDiagnostics,
  secrets: readonly string[],
): MemberProblem | null {
  const { state, lastLine, stalledSeconds } = evidence;
  // A stall explains every other symptom, including a unit that the fence has killed.
  if (stalledSeconds > 0) return describeStall({ seconds: stalledSeconds });
  const { ready, error, quote = (line: string): string => line } = diagnostics;
  const lines = evidence.lines.slice(evidence.lines.findLastIndex((line) => ready?.test(line)) + 1);
  const withQuote = (problem: MemberProblem, quoted: readonly string[]): MemberProblem => {
    const text = quoted.map((line) => redactLog(quote(line), secrets)).join(' … ');
    return text === '' ? problem : { ...problem, message: `${problem.message}: "${text}"` };
  };
  const ofCrash = state === 'failing' ? (findCause(lines, error) ?? omitInformational(lastLine)) : [];
  // Safety rule: a full disk comes first, because a file that could not be written looks damaged.
  const fullDisk = findFullDisk(evidence, lines);
  if (fullDisk !== null) return withQuote(fullDisk, ofCrash);
  const signature = findSignature(state, lines, diagnostics);
  if (signature === undefined) {
    const problem = describeState(evidence, diagnostics);
    return problem && withQuote(problem, ofCrash);
  }
  const { pattern: _, alsoWhile: __, ...problem } = signature;
  return withQuote(problem, selectQuote(signature, { state, lines }, error));
}

/** The lines to quote for a signature. An error of the system is a cause, whereas a service's own report of a crash is only its result. */
function selectQuote(
  signature: LogSignature,
  { state, lines }: Pick<UnitEvidence, 'lines' | 'state'>,
  error: RegExp,
): readonly string[] {
  const { pattern, kind } = signature;
  const matching = lines.filter((line) => pattern.test(line));
  const matched = state === 'failing' ? matching.slice(0, 1) : matching.slice(-1);
  if (kind !== 'crashing' || systemErrors.includes(signature)) return matched;
  return findCause(state === 'failing' ? lines : selectLatestStart(lines, pattern, error), error) ?? matched;
}

/**
 * A unit may keep running and restart its server itself. The server's latest start then follows the previous report of a failure. Without
 * one, only the last error is known to belong to it.
 */
function selectLatestStart(lines: readonly string[], failure: RegExp, error: RegExp): readonly string[] {
  const untilError = lines.slice(0, lines.findLastIndex((line) => error.test(line)) + 1);
  const previous = untilError.slice(0, -1).findLastIndex((line) => failure.test(line));
  return untilError.slice(previous === -1 ? -1 : previous + 1);
}

/** A process that was killed has logged no error, and its last line says nothing about the cause if it is routine. */
function omitInformational(line: string): readonly string[] {
  return /\b(INFO|DEBUG|TRACE)\b|\bLOG: |"level":"(info|debug)"|"s":"[ID]/.test(line) ? [] : [line];
}

/** The problem of a unit that has started recently, and has not yet reported that it works. Null otherwise. Pure. */
export function findUnfinishedStart(
  { state, ageSeconds, wasReady }: UnitEvidence,
  { unit, ready }: UnitDiagnostics,
): MemberProblem | null {
  if (state !== 'running' && state !== 'starting') return null;
  if (ready === undefined || ageSeconds > longestStartSeconds || wasReady) return null;
  return { kind: 'catching-up', message: `${unit} is still starting` };
}

function findFullDisk(
  { full, isNearlyFull, state }: UnitEvidence,
  lines: readonly string[],
): MemberProblem | null {
  // A service can fail with space left, because it allocates whole files: etcd needs 64 MB at its start.
  const lacksSpace =
    state === 'failing' && isNearlyFull && lines.some((line) => /No space left on device/i.test(line));
  if (full.includes('data') || lacksSpace) return { kind: 'disk-full', message: 'its data volume is full' };
  // A running service does not need the root disk, so that explains no timeout.
  return full.includes('root') && state !== 'running'
    ? { kind: 'machine-fault', message: 'its root disk is full' }
    : null;
}

/** Safety rule: the log of a unit that is not failing counts only if it has a line that is known to appear in that state. */
function findSignature(
  state: UnitEvidence['state'],
  lines: readonly string[],
  { signatures }: UnitDiagnostics,
): LogSignature | undefined {
  const matching = signatures.filter(({ pattern }) => lines.some((line) => pattern.test(line)));
  const own = matching.find(({ alsoWhile }) => state === 'failing' || alsoWhile === state);
  return own && (matching.find((one) => systemErrors.includes(one)) ?? own);
}

function describeState({ state, result }: UnitEvidence, { unit }: UnitDiagnostics): MemberProblem | null {
  if (state === 'stopped') return { kind: 'stopped', message: `${unit} is not running` };
  if (state !== 'failing') return null;
  if (result !== 'oom-kill') return { kind: 'crashing', message: `${unit} keeps failing` };
  return {
    kind: 'crashing',
    message: `the kernel keeps killing ${unit} for lack of memory`,
    remedy: { instruction: "Lower the service's memory settings, or choose a larger instance type." },
  };
}
