import type { Effect, Result } from './effect.js';
import type { Fact } from './fact.js';

/** Where the replacement of a node's root volume stands, folded from the journal. */
export interface RootProgress {
  /** `forth`: to what was planned. `back`: to the root that the node had. `anew`: it went back, and somebody said to go on. */
  readonly course: 'forth' | 'back' | 'anew';
  /** Why it goes back. Absent while it does not. */
  readonly because?: string;
  /** The root volume that the node had; null: it had none. */
  readonly old: string | null;
  /** The newest snapshot of that volume; null: none is known to have been taken. */
  readonly snapshot: string | null;
  /** The root volume since the last replacement passed; null before. */
  readonly now: string | null;
  /** The last root volume from which nothing answered. Absent: none. */
  readonly mute?: string;
  /** Present once reattaching the old volume was tried. Later attempts use its snapshot. */
  readonly triedVolume?: true;
  /** Present once the cloud has rejected the kept volume that a rollback plan returns to. */
  readonly plannedVolumeRejected?: true;
  /** The root volumes that were replaced. They are kept until the node is proven. */
  readonly replaced: readonly string[];
}

/** A step's effect so far, and what is known of its result. */
interface Acted {
  readonly effect: Effect | null;
  readonly result: Result;
}

/** What a fact of a step makes of it. Strategies that replace no root volume never have any. Pure. */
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
  return fact.step === 'save-snapshot' && root.course === 'anew' ? undefined : root;
}

/** A node that is on its way back already keeps the reason why it went. */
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
