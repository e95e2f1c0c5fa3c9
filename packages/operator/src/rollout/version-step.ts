import type { ServiceDefinition } from '@moult/service';
import type { BackupNeed } from './backup-choice.js';
import { emptyObservation } from './members.js';

type Service = Pick<ServiceDefinition, 'name' | 'rules'>;

/** The service versions that a cluster's data has. */
export interface DataVersions {
  /** Those of the members that respond. */
  readonly running: readonly string[];
  /** Those of the images that last used the other nodes' volumes. */
  readonly lastUsed: readonly string[];
}

/**
 * Whether the step from these versions cannot be rolled back. Once it has reached a node, it takes no backup by default, because finishing
 * it may be the only way to bring a failed node back. Pure.
 */
export function assessVersionStep(
  { running, lastUsed }: DataVersions,
  to: string,
  service: Service,
): BackupNeed {
  // An image that converts data runs the old version until then, so the image of a volume does not show that the conversion has begun.
  const converts = running.some((from) => needsConversion(from, to, service));
  const versions = converts ? running : [...running, ...lastUsed];
  const pending = versions.filter((from) => versionStep(from, to, service).length > 0);
  if (pending.length === 0) return { isIrreversible: false };
  const hasBegun = pending.length < versions.length;
  return { isIrreversible: true, ...(hasBegun && { whyNotByDefault: 'the upgrade has already begun' }) };
}

/** A warning if the upgrade between these versions cannot be rolled back; otherwise empty. Pure. */
export function versionStep(from: string, to: string, service: Service): readonly string[] {
  if (from === to) return [];
  const rules = service.rules(emptyObservation, to);
  const step = `${service.name} ${from} → ${to}`;
  if (needsConversion(from, to, service))
    return [`${step} cannot be rolled back without losing the writes made after the conversion.`];
  const back = (spread: 'mixed' | 'upgraded'): ReturnType<typeof rules.wayBack> =>
    rules.wayBack({ from: to, to: from, spread });
  const complete = back('upgraded');
  if (complete.kind === 'allowed') return [];
  const when = back('mixed').kind === 'allowed' ? ' once the last node is upgraded' : '';
  return [`${step} cannot be rolled back${when}: ${complete.because}.`];
}

function needsConversion(from: string, to: string, service: Service): boolean {
  const ruling = service.rules(emptyObservation, to).versionPath(from, to, []);
  return ruling.kind === 'refused' && ruling.converts !== undefined;
}
