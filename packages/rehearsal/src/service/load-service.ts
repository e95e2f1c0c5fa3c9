import { builtInServices, listServices } from '@moult/cli/internal';
import { findDescriptionDigest } from '@moult/operator/internal';
import { CommandFailed, type ServiceDefinition } from '@moult/service';

/** Identifies the description of a rehearsed service, so that another process can load it. */
export interface DescriptionSource {
  /** The project's folder. */
  readonly folder: string;
  readonly digest: string;
}

/**
 * Loads a built-in or a described service by name.
 * @throws {CommandFailed} (1) if the description has changed, because the rehearsal's record would name one that did not run.
 */
export async function loadService(name: string, described?: DescriptionSource): Promise<ServiceDefinition> {
  const services = described === undefined ? builtInServices : listServices(described.folder);
  const service = await services.find((one) => one.name === name)?.load();
  if (service === undefined) throw new Error(`there is no service ${name}`);
  if (described === undefined || findDescriptionDigest(service) === described.digest) return service;
  const because = `The description of ${name} has changed during the rehearsal. Rehearse again.`;
  throw CommandFailed.of('invalid-definition', 1, because);
}
