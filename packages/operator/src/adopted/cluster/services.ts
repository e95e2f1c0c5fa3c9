import type { ServiceImages } from '@moult/image-builder';
import {
  type AdoptionSupport,
  CommandFailed,
  requireCapability,
  type ServiceDefinition,
} from '@moult/service';
import { findNearest } from '../../messages/nearest.js';

/** A service that the program offers, loaded on demand. */
export interface ServiceEntry {
  readonly name: string;
  load(): Promise<ServiceDefinition>;
  /** The image recipe for defined clusters. Absent if the service has none; for a description without one, it rejects. */
  readonly images?: () => Promise<ServiceImages>;
  /** Set for every described service: true if its file is in the working folder, and false if it ships with Moult. */
  readonly isOwnDescription?: boolean;
}

/** A service whose clusters can be adopted. Its `rules` are those for adopted clusters. */
export interface AdoptableService extends ServiceDefinition {
  readonly adoption: AdoptionSupport;
}

/**
 * Loads a service by name from `services`. The name may come from the state bucket, so it is never used as a path.
 * @throws {CommandFailed} (1) if the service is unknown, or does not support adoption.
 */
export async function loadAdoptableService(
  services: readonly ServiceEntry[],
  name: string,
): Promise<AdoptableService> {
  const entry = services.find((one) => one.name === name);
  if (entry !== undefined) return forAdoption(await entry.load());
  const known = services.map((one) => one.name);
  const nearest = findNearest(name, known);
  const remedy = `Run the command in the folder with ${name}.moult.yaml, or use a program that passes its definition to moultProgram.`;
  const because = `The service ${name} is unknown; this program has ${known.join(', ')}.`;
  throw CommandFailed.of(
    'not-supported',
    1,
    `${because} ${nearest === undefined ? remedy : `Did you mean ${nearest}?`}`,
  );
}

/**
 * Loads the services that support adoption. An invalid YAML service description is reported to `skipped` and ignored, so that a draft does
 * not block the clusters of other services.
 */
export async function loadAdoptableServices(
  services: readonly ServiceEntry[],
  skipped: (line: string) => void = () => undefined,
): Promise<readonly AdoptableService[]> {
  const all = await Promise.all(
    services.map((one) =>
      one.load().catch((error: unknown) => {
        if (!(error instanceof CommandFailed && error.reasons.includes('invalid-definition'))) throw error;
        skipped(`The description of ${one.name} is ignored: ${error.message}`);
        return [];
      }),
    ),
  );
  return all
    .flat()
    .filter(({ adoption }) => adoption !== undefined)
    .map(forAdoption);
}

/** Returns the adoption record's `ownDescription` field, which is set if the user's own file describes the service. Pure. */
export function descriptionSource(
  services: readonly ServiceEntry[],
  name: string,
): { readonly ownDescription?: true } {
  return services.find((one) => one.name === name)?.isOwnDescription === true ? { ownDescription: true } : {};
}

/**
 * Loads the service of an adopted cluster.
 * @throws {CommandFailed} (1) if the cluster was adopted with the user's own description file and that file is missing. A built-in service
 * is no substitute, because the user's checks may be stricter.
 */
export async function loadRecordedService(
  services: readonly ServiceEntry[],
  { service, ownDescription }: { readonly service: string; readonly ownDescription?: true },
): Promise<AdoptableService> {
  if (ownDescription === undefined || descriptionSource(services, service).ownDescription)
    return loadAdoptableService(services, service);
  throw CommandFailed.of(
    'not-supported',
    1,
    `The cluster was adopted with ${service}.moult.yaml. Run the command in the folder with that file.`,
  );
}

function forAdoption(service: ServiceDefinition): AdoptableService {
  const adoption = requireCapability(service, 'adoption');
  return {
    ...service,
    adoption,
    rules: (seen, version) => adoption.rules?.(seen, version) ?? service.rules(seen, version),
  };
}
