import type { Effect, Result } from './effect.js';
import type { Fact } from './fact.js';

/** The progress of a node's root volume replacement, computed from the journal. */
export interface RootProgress {
  /**
   * `forth`: moving to the planned root volume. `back`: rolling back to the old one. `anew`: rolled back, and an operator has resumed the
   * run.
   */
  readonly course: 'forth' | 'back' | 'anew';
  /** The reason for the rollback, if there is one. */
  readonly because?: string;
  /** The node's root volume before the run; null if it had none. */
  readonly old: string | null;
  /** The newest known snapshot of the old root volume, or null. */
  readonly snapshot: string | null;
  /** The root volume after the last completed replacement; null until then. */
  readonly now: string | null;
  /** The last root volume that the node was rolled back from, which is treated as unbootable. */
  readonly mute?: string;
  /** Present once reattaching the old volume was tried. Later attempts use its snapshot. */
  readonly triedVolume?: true;
  /** Present once the cloud has refused to reattach the old root volume that a rollback plan names. */
  readonly plannedVolumeRejected?: true;
  /** The root volumes that were replaced. They are kept until the node has passed its health gates. */
  readonly replaced: readonly string[];
}

/** A step's latest effect, and its result so far. */
interface Acted {
  readonly effect: Effect | null;
  readonly result: Result;
}

/** Applies a step's journal event to the root volume progress. Always undefined for strategies that replace instances. Pure. */
export function rootAfter(
  root: RootProgress | undefined,
  fact: Fact,
  { effect, result }: Acted,
): RootProgress | undefined {
  if (fact.kind === 'effect-intended') return intended(root, fact.effect);
  if (root === undefined) return undefined;
  if (fact.kind === 'effect-done' && effect?.kind === 'snapshot-root')
    return { ...root, snapshot: textOf(result['snapshot']) };
  if (fact.kind === 'step-passed' && fact.step === 'replace-root')
    return { ...root, now: textOf(result['root']) };
  return fact.kind === 'step-reopened' ? reopened(root, fact) : root;
}

function reopened(
  root: RootProgress,
  fact: Extract<Fact, { kind: 'step-reopened' }>,
): RootProgress | undefined {
  if (fact.retry === 'by-snapshot') return { ...root, plannedVolumeRejected: true };
  if (fact.step === 'replace-root') return backwards(root, fact.because);
  const startsOver = root.course === 'anew' || root.replaced.length === 0;
  return fact.step === 'save-snapshot' && startsOver ? undefined : root;
}

/** Starts a rollback. If one is already in progress, its original reason is kept. */
function backwards({ now, ...root }: RootProgress, because: string): RootProgress {
  return {
    ...root,
    course: 'back',
    because: root.because ?? because,
    now: null,
    ...(now === null ? {} : { mute: now }),
  };
}

function intended(root: RootProgress | undefined, effect: Effect): RootProgress | undefined {
  if (effect.kind !== 'snapshot-root' && effect.kind !== 'replace-root') return root;
  const { volume } = effect;
  const begun: RootProgress = {
    course: 'forth',
    old: volume ?? null,
    snapshot: null,
    now: null,
    replaced: [],
  };
  const { replaced } = root ?? begun;
  const goes = effect.kind === 'replace-root' && volume !== undefined && !replaced.includes(volume);
  return { ...(root ?? begun), ...tried(root, effect), replaced: goes ? [...replaced, volume] : replaced };
}

function tried(root: RootProgress | undefined, effect: Effect): Pick<RootProgress, 'triedVolume'> {
  const isByVolume = effect.kind === 'replace-root' && effect.by.kind === 'volume';
  return isByVolume && root?.course === 'back' ? { triedVolume: true } : {};
}

function textOf(value: string | number | undefined): string | null {
  return typeof value === 'string' ? value : null;
}
