import type { Context } from '../context.js';
import { holdsResources, type Instance } from '../model/instance.js';
import { ApiError } from '../protocol/error.js';

/** Refuses to delete a VPC, subnet or security group that an instance uses. moto cannot check this, because it does not know the instances. */
export function refuseWhileUsed(
  context: Context,
  { what, id }: { readonly what: string; readonly id: string },
  uses: (instance: Instance) => boolean,
): void {
  const user = context.store.instances.all().find((instance) => holdsResources(instance) && uses(instance));
  if (user === undefined) return;
  throw new ApiError('DependencyViolation', `The ${what} '${id}' has dependencies and cannot be deleted.`);
}
