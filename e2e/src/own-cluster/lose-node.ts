import { removeResource } from '@moult/aws/internal';
import type { Laboratory } from '@moult/laboratory';

/** Terminates a node's instance, and deletes its data volume. */
export async function loseNode(lab: Laboratory, node: string): Promise<void> {
  const volume = (await lab.volumes())[node] ?? '';
  await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf(node) });
  await removeResource(lab.clients.ec2, { kind: 'volume', id: volume });
}
