import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import { askFor, type Caller } from './ask.js';
import { isUnknownCall } from './refusal.js';

/** The actions of etcd's downgrade API: check, start or cancel a downgrade. */
export type DowngradeAction = 'validate' | 'enable' | 'cancel';

/** The response to a downgrade request: the cluster version, or `unsupported` if the member lacks the API. */
export type Downgrade =
  | { readonly kind: 'accepted'; readonly cluster: string }
  | { readonly kind: 'unsupported' };

const accepted = z.object({ version: z.string().default('') });

/**
 * Calls etcd's downgrade API, available since 3.6. Once a downgrade is enabled, the cluster version drops and members can be replaced one
 * by one. etcd refuses any but the previous minor version, and a second concurrent downgrade.
 * https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/
 *
 * @param to the target version, such as `3.5`.
 */
export async function downgrade(
  caller: Caller,
  { action, to }: { readonly action: DowngradeAction; readonly to: string },
  options: CallOptions,
): Promise<Downgrade> {
  const body = { action: action.toUpperCase(), version: to };
  try {
    const { version } = await askFor(
      caller,
      { ...options, path: '/v3/maintenance/downgrade', body },
      accepted,
    );
    return { kind: 'accepted', cluster: version };
  } catch (error) {
    if (isUnknownCall(error)) return { kind: 'unsupported' };
    throw error;
  }
}
