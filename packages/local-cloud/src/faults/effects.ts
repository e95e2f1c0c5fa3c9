import { ApiError } from '../protocol/error.js';
import type { Faults } from './faults.js';
import type { Hold } from './holds.js';
import { wildcard } from './pattern.js';

/** The zone and instance type of a launch or start. */
interface Wanted {
  readonly zone: string;
  readonly instanceType: string;
}

/**
 * Refuses a launch or start if a `capacity` fault matches. EC2 reports this as a server error:
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html#api-error-codes-table-server
 */
export function requireCapacity(faults: Faults, { zone, instanceType }: Wanted): void {
  const struck = faults.strike(
    'capacity',
    (fault) =>
      (fault.zone === undefined || fault.zone === zone) &&
      (fault.instanceType === undefined || fault.instanceType === instanceType),
    `no capacity for ${instanceType} in ${zone}`,
  );
  if (struck === undefined) return;
  throw new ApiError(
    'InsufficientInstanceCapacity',
    `We currently do not have sufficient ${instanceType} capacity in the Availability Zone you requested (${zone}).`,
    500,
  );
}

/** A volume that is being attached to or detached from an instance. */
interface Passage {
  readonly volumeId: string;
  readonly instanceId: string;
}

/** If an injected fault blocks this attach or detach, returns a handle that resolves when it may continue. */
export function sticks(
  faults: Faults,
  kind: 'stuck-attach' | 'stuck-detach',
  { volumeId, instanceId }: Passage,
): Hold | undefined {
  const what = `${volumeId} at ${instanceId}`;
  const struck = faults.strike(
    kind,
    (fault) =>
      (fault.volumeId === undefined || fault.volumeId === volumeId) &&
      (fault.instanceId === undefined || fault.instanceId === instanceId),
    what,
  );
  return struck && faults.hold(struck.name, what, struck.fault.seconds);
}

/** The outcome that an injected fault imposes on a root volume replacement. If `held` is set, the task stays pending until it is released. */
export interface ReplacementFate {
  readonly outcome: 'as-asked' | 'failed' | 'failed-detached' | 'not-booting';
  readonly held?: Hold;
}

/** Returns the outcome that faults impose on an instance's root volume replacement. */
export function fateOfReplacement(faults: Faults, instanceId: string): ReplacementFate {
  const what = `root of ${instanceId}`;
  const struck = faults.strike(
    'root-replacement',
    (fault) => fault.instanceId === undefined || fault.instanceId === instanceId,
    what,
  );
  if (struck === undefined) return { outcome: 'as-asked' };
  const { outcome, seconds } = struck.fault;
  if (outcome !== 'pending') return { outcome };
  return { outcome: 'as-asked', held: faults.hold(struck.name, what, seconds) };
}

/** If an injected fault keeps a terminated instance's addresses in use, returns a handle that resolves when they become free. */
export function addressesLinger(faults: Faults, instanceId: string): Hold | undefined {
  const what = `addresses of ${instanceId}`;
  const struck = faults.strike(
    'late-address',
    (fault) => fault.instanceId === undefined || fault.instanceId === instanceId,
    what,
  );
  return struck && faults.hold(struck.name, what, struck.fault.seconds);
}

/** Returns the visibility delay of newly written tags (ms): the longest of all `tag-lag` faults, or 0. */
export function tagLagMs(faults: Faults, resourceId: string): number {
  const struck = faults.strikeAll('tag-lag', (fault) => fault.in === undefined, `tags of ${resourceId}`);
  return Math.max(0, ...struck.map(({ fault }) => fault.seconds * 1000));
}

/** Returns the lifetime in seconds that a fault imposes on an instance's new role credentials, if any. */
export function roleCredentialSeconds(
  faults: Faults,
  roleName: string,
  instanceId: string,
): number | undefined {
  const struck = faults.strike(
    'short-credentials',
    ({ role }) => role === undefined || wildcard(role).test(roleName),
    `credentials of ${roleName} for ${instanceId}`,
  );
  return struck?.fault.seconds;
}
