import type { Observation, UnsafeSetting } from '../model/observation.js';
import type { Intent } from './plan.js';

/** The unsafe settings that block a plan with this intent. Those that come from the image do not block a rollback, which removes them. Pure. */
export function unsafeFor(intent: Intent, { service }: Observation): readonly UnsafeSetting[] {
  return service.unsafe.filter(({ by }) => intent !== 'rollback' || by !== 'image');
}
