import { z } from 'zod';
import type { Release } from './release.js';

/** The image and version of a node that a rollback of root volumes does not take to the plan's image. */
export interface NodeTarget {
  readonly node: string;
  readonly image: string;
  readonly serviceVersion: string;
}

/** Validates a {@link NodeTarget}. */
export const nodeTargetSchema: z.ZodType<NodeTarget> = z.strictObject({
  node: z.string(),
  image: z.string(),
  serviceVersion: z.string(),
});

/** A release or plan with the image and version that apply to one node. Pure. */
export function narrowToNode<Whole extends Pick<Release, 'image' | 'serviceVersion'>>(
  whole: Whole,
  targets: readonly NodeTarget[] | undefined,
  node: string,
): Whole {
  const own = targets?.find((one) => one.node === node);
  if (own === undefined) return whole;
  return {
    ...whole,
    image: { ...whole.image, id: own.image, name: own.image },
    serviceVersion: own.serviceVersion,
  };
}
