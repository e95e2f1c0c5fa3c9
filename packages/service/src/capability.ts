import { CommandFailed } from './command-failed.js';
import type { ServiceDefinition } from './definition.js';

/** The optional members of a definition that commands depend on. */
export type Capability = Exclude<
  keyof ServiceDefinition,
  'contractVersion' | 'driver' | 'name' | 'observer' | 'rules'
>;

const purposes: Readonly<Record<Capability, string>> = {
  provisioning: 'create or manage its clusters',
  adoption: 'adopt its clusters',
  rotations: 'rotate its secrets',
  finalization: 'finalize its upgrades',
  rebuild: 'rebuild a member that has lost its data',
  access: 'issue access to applications',
  backup: 'back up or restore its clusters',
  client: 'connect its command line',
  keyValue: 'write test values',
  workload: 'rehearse its upgrades',
};

/**
 * A capability of a service.
 * @throws {CommandFailed} (1) that names the capability if the service lacks it.
 */
export function requireCapability<Name extends Capability>(
  service: ServiceDefinition,
  name: Name,
): NonNullable<ServiceDefinition[Name]> {
  const capability = service[name];
  if (capability !== undefined) return capability;
  throw CommandFailed.of(
    'not-supported',
    1,
    `The service ${service.name} lacks the capability "${name}", so Moult cannot ${purposes[name]}.`,
  );
}
