import { z } from 'zod';

/** An unfinished resize. Meanwhile the stack has the larger number of nodes. */
export interface StackResize {
  readonly from: number;
  readonly to: number;
  /** The last run before the resize. Any later run is the resize's own. */
  readonly after: string;
  /** How many of the nodes have DNS records. Default: those that are members throughout. */
  readonly published?: number;
}

/** Validates a {@link StackResize}. */
export const resizeSchema: z.ZodType<StackResize> = z.object({
  from: z.int(),
  to: z.int(),
  after: z.string(),
  published: z.int().exactOptional(),
});

/** The nodes that are members throughout a resize. Pure. */
export function listStayingNodes<Node>(
  nodes: readonly Node[],
  resize: StackResize | undefined,
): readonly Node[] {
  return resize === undefined ? nodes : nodes.slice(0, Math.min(resize.from, resize.to));
}

/** The number of the node that a volume or address reservation belongs to, from its Terraform address; otherwise 0. Pure. */
export function parseNodeNumber(address: string): number {
  return Number(/\.(?:data_|addresses_reserved-).+-(\d+)_[0-9A-F]{8}$/.exec(address)?.[1] ?? 0);
}
