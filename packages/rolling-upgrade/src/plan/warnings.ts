import type { ObservedDisk } from '../model/disks.js';
import type { ObservedInstance, Instant, Observation } from '../model/observation.js';
import type { StrategyName } from '../model/release.js';

/** Warn below this share of free disk space, because a log or snapshot could fill the rest overnight. */
const scarceShare = 0.1;

/** Below this share of free disk space a disk counts as full: the Raft log alone could fill the rest and stop writes. */
const fullShare = 0.02;

/** The longest usual duration of an upgrade (ms). Credentials that expire sooner could stall the run while a node is down. */
const rollMs = 3_600_000;

/** A file system of a node that is full or nearly full. */
export interface ScarceDisk {
  readonly node: string;
  readonly disk: 'root' | 'data';
  readonly state: 'scarce' | 'full';
  readonly freeBytes: number;
}

/** The disks that are full or nearly full. Disks whose usage is not reported cause no warning. Pure. */
export function scarceDisks({ cloud, guests }: Pick<Observation, 'cloud' | 'guests'>): readonly ScarceDisk[] {
  return guests.flatMap(({ instance, answer }) => {
    const node = cloud.instances.find(({ id }) => id === instance)?.node;
    if (node === undefined || answer.kind === 'silent') return [];
    return (['data', 'root'] as const).flatMap((disk): readonly ScarceDisk[] => {
      const seen = answer.disks?.[disk];
      const state = seen === undefined ? 'roomy' : stateOf(seen);
      return seen === undefined || state === 'roomy'
        ? []
        : [{ node, disk, state, freeBytes: seen.freeBytes }];
    });
  });
}

function stateOf({ bytes, freeBytes }: ObservedDisk): ScarceDisk['state'] | 'roomy' {
  if (bytes <= 0 || freeBytes >= scarceShare * bytes) return 'roomy';
  return freeBytes < fullShare * bytes ? 'full' : 'scarce';
}

/**
 * Warnings to show before an upgrade: expiring credentials, protected instances, settings that replacements will lack, and full disks.
 * Pure.
 */
export function warningsOf(
  seen: Pick<Observation, 'cloud' | 'guests'> & Partial<Pick<Observation, 'at'>>,
  strategy?: StrategyName,
): readonly string[] {
  // A restart neither stops nor replaces an instance, and a group ignores the protection of its instances.
  const isAffected = strategy !== 'restart' && strategy !== 'group';
  const living = seen.cloud.instances.filter(({ state }) => state !== 'terminated' && isAffected);
  return [
    ...(seen.at === undefined ? [] : credentialsWarnings(seen.cloud.credentialsEnd, seen.at)),
    ...living.flatMap(protectionWarnings),
    ...living.flatMap(lossWarnings),
    ...scarceDisks(seen).map(describeDisk),
  ];
}

/** Warns if the credentials expire before an upgrade would usually finish. Pure. */
export function credentialsWarnings(end: Instant | 'never', now: Instant): readonly string[] {
  if (end === 'never' || end - now >= rollMs) return [];
  const left = end <= now ? 'have expired' : `expire in ${String(Math.floor((end - now) / 60_000))} min`;
  return [`The AWS credentials ${left}: renew them before an upgrade, which takes up to an hour.`];
}

/**
 * Warns about an instance's stop and termination protection. Stop protection is listed first, because the strategy `replace` halts on it
 * first, while the node is still up.
 */
function protectionWarnings({ id, node, protection, stopProtection }: ObservedInstance): readonly string[] {
  const kinds = [
    ...(stopProtection === 'on' ? ['being stopped or terminated'] : []),
    ...(protection === 'on' ? ['termination'] : []),
  ];
  return kinds.map(
    (kind) =>
      `${id} of ${node} is protected against ${kind}: an upgrade would halt there. Switch the protection off first, and on again for the machine that replaces it.`,
  );
}

function lossWarnings({ id, node, losses = [] }: ObservedInstance): readonly string[] {
  return losses.map(
    ({ what, before, after, next }) =>
      `Once ${node} is replaced, ${what} of ${id} changes: ${before} → ${after}. ${next}`,
  );
}

/** Formats the warning about a full or nearly full disk. */
export function describeDisk({ node, disk, state, freeBytes }: ScarceDisk): string {
  const whose = disk === 'data' ? 'data volume' : 'root disk';
  const left = `${String(Math.floor(freeBytes / 1_048_576))} MiB left`;
  return `The ${whose} of ${node} is ${state === 'full' ? 'full' : 'nearly full'} (${left}): make room on it or enlarge it.`;
}
