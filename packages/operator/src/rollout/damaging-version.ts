import type { Observation, Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type ServiceDefinition } from '@moult/service';
import { runningVersions } from './finalization-state.js';
import type { PlannedRollout } from './managed-cluster.js';

/** The part of a service that knows its damaging versions. */
export type DamageTable = Pick<ServiceDefinition, 'findDataDamage' | 'name'>;

/**
 * Safety rule: production does not get a version that is known to damage data. Call it only for production. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseDamagingVersion(service: DamageTable, version: string): void {
  const damage = service.findDataDamage?.(version);
  if (damage === undefined) return;
  throw CommandFailed.of(
    'unsafe-version',
    4,
    `${service.name} ${version} is refused in production: ${damage.because}. Use ${damage.instead} or a later version.`,
  );
}

/**
 * Whether data volumes may hold a version. One whose last use is unknown (null) may hold any, so that its repair is never refused. Pure.
 */
export function mayHoldVersion(lastUsed: readonly (string | null)[], version: string): boolean {
  return lastUsed.some((one) => one === null || one === version);
}

/**
 * Refuses a plan that changes production's version to one that damages data. A cluster keeps a version that one of its members already
 * runs, or that its volumes hold if no member responds. It may roll back to the one that it ran before. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseDamagingUpgrade(service: DamageTable, planned: PlannedRollout): void {
  if (planned.kind !== 'planned' || planned.plan.intent === 'rollback') return;
  const { serviceVersion } = planned.plan;
  const running = runningVersions(planned.seen.service);
  const held = running.length > 0 ? running : listVolumeVersions(planned.plan, planned.seen);
  // A cluster without data was checked before its creation began.
  if (held.length > 0 && !mayHoldVersion(held, serviceVersion))
    refuseDamagingVersion(service, serviceVersion);
}

function listVolumeVersions({ nodes }: Plan, { cloud }: Observation): readonly (string | null)[] {
  return cloud.volumes
    .filter(({ id, history }) => history === 'initialised' && nodes.some(({ volume }) => volume === id))
    .map(({ version }) => version ?? null);
}
