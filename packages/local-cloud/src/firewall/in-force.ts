import type { Context } from '../context.js';
import { ApiError } from '../protocol/error.js';

/** The part of the context that updates the instances' firewalls. */
type Keeping = Pick<Context, 'traffic'>;

/**
 * Waits until the recorded rules are enforced. Throws `InternalError` if an instance could not be updated, because success would be untrue.
 * The records are not rolled back, which can also happen after such an error on EC2.
 */
export async function requireEnforced({ traffic }: Keeping): Promise<void> {
  const failure = await traffic.follow();
  if (failure === undefined) return;
  throw new ApiError(
    'InternalError',
    `The change was recorded but is not enforced: ${failure.message}.`,
    500,
  );
}

/**
 * Applies a rule change and enforces it. Firewalls are updated even if the change is refused, so that a retry cannot report a duplicate
 * rule that no instance enforces.
 */
export async function applyAndEnforce<T>(context: Keeping, change: () => Promise<T>): Promise<T> {
  try {
    return await change();
  } finally {
    await requireEnforced(context);
  }
}
