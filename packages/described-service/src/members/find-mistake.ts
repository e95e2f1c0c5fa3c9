import type { MemberSilence, ObservationFocus, ObservedService } from '@moult/rolling-upgrade/internal';
import type { MissingPaths } from './missing-paths.js';
import { type QueryContext, queryMembers, type Unknown } from './query.js';
import type { MemberState } from './state.js';

type States = readonly (MemberState | Unknown)[];

/** Finds a path of the description in `file` that has no value on any member. */
export async function findMissingPath(
  context: QueryContext,
  file: string,
  states: States,
  focus: ObservationFocus | undefined,
): Promise<ObservedService['missingPath']> {
  const { nodes } = context.connection;
  const ofStart = findCommon(nodes, states, 'health') ?? findCommon(nodes, states, 'caughtUp');
  if (ofStart !== undefined) return { because: `${file}: ${ofStart}`, blocks: 'start' };
  // A run checks only the member that is about to stop, so the others are checked once that one lacks a value.
  const mustCompare =
    focus !== undefined &&
    states.every(isHealthy) &&
    states.some((state) => listMissing(state, 'safeToStop').length > 0);
  const compared = mustCompare
    ? await queryMembers({ ...context, trace: undefined }, nodes, { stopping: nodes, returning: [] })
    : states;
  const ofStop = findCommon(nodes, compared, 'safeToStop');
  return ofStop === undefined ? undefined : { because: `${file}: ${ofStop}`, blocks: 'stop' };
}

/** The warning of `plan` and `status`. Unhealthy members get none, because a lost quorum also removes values. Pure. */
export function warnOfMissingPath(
  states: States,
  missingPath: ObservedService['missingPath'],
): readonly string[] {
  if (missingPath === undefined || !states.every(isHealthy)) return [];
  return [`An upgrade needs a value that no member has: ${missingPath.because}.`];
}

function isHealthy(state: States[number]): boolean {
  return state.kind === 'answered' && state.problems.length === 0;
}

/** Adds the description's file to the reason of a member whose answer does not fit. Pure. */
export function nameFile(silence: MemberSilence, file: string): MemberSilence {
  return silence.isUnfit === true ? { ...silence, because: `${file}: ${silence.because}` } : silence;
}

/** Safety rule: a member that is silent or was not queried may have the value. */
function findCommon(nodes: readonly string[], states: States, part: keyof MissingPaths): string | undefined {
  const [first = [], ...others] = states.map((state) => listMissing(state, part));
  if (states.length < nodes.length) return undefined;
  return first.find((clause) => others.every((own) => own.includes(clause)));
}

function listMissing(state: States[number], part: keyof MissingPaths): readonly string[] {
  return state.kind === 'answered' ? (state.missingPaths?.[part] ?? []) : [];
}
