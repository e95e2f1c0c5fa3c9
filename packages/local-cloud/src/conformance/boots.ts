import { runOverSsh } from './login.js';
import type { Place } from './place.js';
import type { Target } from './target.js';
import { eventually } from './wait.js';

/** An instance that a conformance test logs in to. */
export interface Booted {
  readonly target: Target;
  readonly place: Place;
  readonly instanceId: string;
}

/** Returns a value that identifies the instance's current boot. */
export async function bootOf({ target, place, instanceId }: Booted): Promise<string> {
  return runOverSsh(target, place, { instanceId }, 'systemctl show -p UserspaceTimestampMonotonic --value');
}

/** Waits until the instance has rebooted. */
export function waitForNextBoot(machine: Booted, before: string): Promise<string> {
  return eventually('the next boot', async () => {
    const boot = await bootOf(machine);
    return boot === before || boot === '' ? undefined : boot;
  });
}
