import { CommandFailed } from './command-failed.js';
import type { ServiceDefinition } from './definition.js';

/** The name of an optional property of `ServiceDefinition` that a command may require, such as `backup`. */
export type Capability = Exclude<
  keyof ServiceDefinition,
  | 'contractVersion'
  | 'driver'
  | 'findDataDamage'
  | 'markerWrites'
  | 'name'
  | 'observer'
  | 'lostSettings'
  | 'overrides'
  | 'roleNames'
  | 'rules'
  | 'scriptedWorkload'
  | 'whyMissing'
>;

const purposes: Readonly<Record<Capability, string>> = {
  provisioning: 'create or manage its clusters',
  adoption: 'adopt its clusters',
  rotations: 'rotate its secrets',
  finalization: 'finalize its upgrades',
  rebuild: 'rebuild a member that has lost its data',
  resize: 'change the number of its nodes',
  access: 'issue access to applications',
  backup: 'back up or restore its clusters',
  client: 'connect its command line',
  keyValue: 'write test values',
  workload: 'rehearse its upgrades',
};

/**
 * Returns an optional feature of a service, such as `backup`.
 * @throws {CommandFailed} (1) that names the feature if the service lacks it.
 */
export function requireCapability<Name extends Capability>(
  service: ServiceDefinition,
  name: Name,
): NonNullable<ServiceDefinition[Name]> {
  const capability = service[name];
  if (capability !== undefined) return capability;
  const why = service.whyMissing?.[name] ?? `The service ${service.name} lacks the capability "${name}"`;
  throw CommandFailed.of('not-supported', 1, `${why}, so Moult cannot ${purposes[name]}.`);
}
