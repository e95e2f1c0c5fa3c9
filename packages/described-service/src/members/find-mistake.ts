import type { MemberSilence, ObservationFocus, ObservedService } from '@moult/rolling-upgrade/internal';
import type { MissingPaths } from './missing-paths.js';
import { type QueryContext, queryMembers, type Unknown } from './query.js';
import type { MemberState } from './state.js';

type States = readonly (MemberState | Unknown)[];

/** The wait that cannot end without the values of each part of a description. */
const blockedWaits = { health: 'start', caughtUp: 'catch-up', marker: 'marker', safeToStop: 'stop' } as const;

/** Finds a path of the description in `file` that has no value on any member. */
export async function findMissingPath(
  context: QueryContext,
  file: string,
  states: States,
  focus: ObservationFocus | undefined,
): Promise<ObservedService['missingPath']> {
  const { nodes } = context.connection;
  // The marker exists only once a run has prepared to stop a member.
  const awaitsMarker = focus !== undefined && focus.stopping.length > 0;
  for (const part of ['health', 'caughtUp', 'marker', 'safeToStop'] as const) {
    if (part === 'marker' && !awaitsMarker) continue;
    const compared = focus === undefined ? states : await queryPeers(context, states, part);
    const clause = findCommon(nodes, compared, part);
    if (clause !== undefined) return { because: `${file}: ${clause}`, blocks: blockedWaits[part] };
  }
  return undefined;
}

/** A run checks only the member that it works on, so the others are checked once that one lacks a value. */
async function queryPeers(context: QueryContext, states: States, part: keyof MissingPaths): Promise<States> {
  const { nodes } = context.connection;
  const lacking = states.filter((state) => listMissing(state, part).length > 0);
  if (lacking.length === 0 || lacking.length === nodes.length || !states.every(isHealthy)) return states;
  const focus = part === 'caughtUp' ? { stopping: [], returning: nodes } : { stopping: nodes, returning: [] };
  return await queryMembers({ ...context, trace: undefined }, nodes, focus);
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
