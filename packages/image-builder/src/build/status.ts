/** The lifecycle status of an image. `released` means promoted, and `revoked` images are never selected for a cluster. */
export type ImageStatus = 'candidate' | 'tested' | 'released' | 'revoked';

const order: readonly ImageStatus[] = ['candidate', 'tested', 'released', 'revoked'];

/** Parses the value of the status tag; returns undefined for an unknown value. */
export function parseStatus(text: string | undefined): ImageStatus | undefined {
  return order.find((status) => status === text);
}

/**
 * Whether an operator may change an image's status: a tested image can be promoted, and any image can be revoked. Only the build itself
 * marks a candidate as tested, because otherwise two changes could promote an untested image.
 */
export function mayBecome(from: ImageStatus, to: ImageStatus): boolean {
  if (to === 'revoked') return from !== 'revoked';
  return from === 'tested' && to === 'released';
}
