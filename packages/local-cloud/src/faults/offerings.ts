import { ApiError } from '../protocol/error.js';
import type { Faults } from './faults.js';
import type { FaultOf } from './fault.js';
import { wildcard } from './pattern.js';

/** An instance type in a zone. */
interface Offering {
  readonly zone: string;
  readonly instanceType: string;
}

/** Whether a zone offers an instance type, which it does unless a `not-offered` fault matches. */
export function isOffered(faults: Pick<Faults, 'list'>, offering: Offering): boolean {
  return !faults.list().some(({ fault }) => fault.kind === 'not-offered' && takesAway(fault, offering));
}

function takesAway(fault: FaultOf<'not-offered'>, { zone, instanceType }: Offering): boolean {
  if (fault.zone !== zone) return false;
  return fault.instanceType === undefined || wildcard(fault.instanceType).test(instanceType);
}

/**
 * Refuses a launch in a zone that lacks the type. `others` are the region's zones. The error text is EC2's:
 * https://github.com/ned1313/Getting-Started-Terraform/issues/44
 */
export function requireOffered(faults: Faults, offering: Offering, others: readonly string[]): void {
  const { zone, instanceType } = offering;
  const what = `no ${instanceType} in ${zone}`;
  if (faults.strike('not-offered', (fault) => takesAway(fault, offering), what) === undefined) return;
  const better = others.filter((other) => isOffered(faults, { zone: other, instanceType }));
  const choice = better.length === 0 ? '' : ` or choosing ${better.join(', ')}`;
  throw new ApiError(
    'Unsupported',
    `Your requested instance type (${instanceType}) is not supported in your requested Availability Zone (${zone}). ` +
      `Please retry your request by not specifying an Availability Zone${choice}.`,
  );
}
