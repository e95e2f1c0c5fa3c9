import { CommandFailed, type ServiceDefinition } from '@moult/service';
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
 * Refuses a plan that changes production's version to one that damages data. A cluster keeps a version that one of its members already
 * runs, and may roll back to the one that it ran before. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseDamagingUpgrade(service: DamageTable, planned: PlannedRollout): void {
  if (planned.kind !== 'planned' || planned.plan.intent === 'rollback') return;
  const { serviceVersion } = planned.plan;
  const running = planned.seen.service.members.flatMap(({ answer }) =>
    answer.kind === 'answered' ? [answer.version] : [],
  );
  if (running.length > 0 && !running.includes(serviceVersion)) refuseDamagingVersion(service, serviceVersion);
}
