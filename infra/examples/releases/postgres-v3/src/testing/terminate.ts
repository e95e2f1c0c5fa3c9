import { TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import type { Laboratory } from '@moult/laboratory';

/** Terminates a node's instance. */
export async function terminate(lab: Laboratory, node: string): Promise<void> {
  const InstanceIds = [await lab.instanceOf(node)];
  await lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds }));
}
