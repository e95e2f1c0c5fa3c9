import { builtInServices } from '@moult/cli/internal';
import type { ServiceDefinition } from '@moult/service';

/** Loads a built-in service. Throws if none has this name. */
export function loadService(name: string): Promise<ServiceDefinition> {
  const service = builtInServices.find((one) => one.name === name);
  if (service === undefined) throw new Error(`${name} is not built in`);
  return service.load();
}
