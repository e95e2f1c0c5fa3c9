import type { InstanceFacts } from '@moult/aws/internal';

/** Selects the address at which SSH reaches an instance. */
export function hostOf(reachedAt: 'private' | 'public'): (instance: InstanceFacts) => string | undefined {
  return ({ publicAddress, privateAddress }) =>
    reachedAt === 'public' ? (publicAddress ?? privateAddress) : privateAddress;
}
