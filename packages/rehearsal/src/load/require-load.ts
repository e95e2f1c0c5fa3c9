import { CommandFailed, type LoadProfile, type ServiceDefinition } from '@moult/service';
import { scriptedLoad } from './script-load.js';

/**
 * Returns the profile of a service's heavy load.
 * @throws {CommandFailed} (1) if it has none.
 */
export async function requireLoad(service: ServiceDefinition): Promise<LoadProfile> {
  const { name, scriptedWorkload } = service;
  if (scriptedWorkload?.scripts?.load !== undefined) return scriptedLoad;
  const profile = (await service.workload?.())?.heavyLoad;
  if (profile !== undefined) return profile;
  const because =
    scriptedWorkload === undefined
      ? `The workload of ${name} cannot generate heavy load: omit --load.`
      : `The description of ${name} has no script workload.load: add one, or omit --load.`;
  throw CommandFailed.of('not-supported', 1, because);
}
