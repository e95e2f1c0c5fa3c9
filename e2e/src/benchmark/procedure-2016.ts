import { join } from 'node:path';
import type { Instance } from '@aws-sdk/client-ec2';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Stretch } from '@moult/report/internal';
import { processClock } from '@moult/rehearsal';
import { instancesByNode, openSsh, type Procedure, type Roll, runAsRoot, untilVoter } from './nodes.js';
import { type PlainNode, PlainTerraform } from './plain-terraform.js';

/**
 * Imports the running cluster into Terraform, which is not measured, and returns the procedure of terraform-immutable-upgrades (2016). For
 * each node, it stops the service, runs `terraform apply -target` on the instance and attachment with the new image, and waits until the
 * node is a voter again.
 */
export async function prepare2016(procedure: Procedure): Promise<Roll> {
  const { session: clusterSession, description } = procedure;
  const plain = await PlainTerraform.init(join(clusterSession.folder, 'plain'), clusterSession.cloud.env);
  const instances = await instancesByNode(procedure);
  const [first] = instances.values();
  const settings = {
    region: description.region,
    security_group: description.securityGroupId,
    key_pair: clusterSession.config.keyPair,
    instance_profile: first?.IamInstanceProfile?.Arn?.split('/').at(-1) ?? '',
    instance_type: first?.InstanceType ?? '',
  };
  const nodes = Object.fromEntries(
    description.nodes.map((node) => [node.name, plainNode(node, instances.get(node.name))]),
  );
  await plain.set({ ...settings, nodes });
  for (const [name, instance] of instances) {
    const node = nodes[name];
    if (node !== undefined) await plain.adopt(name, instance.InstanceId ?? '', node);
  }
  return async () => {
    const turns = new Map<string, Stretch>();
    for (const { name } of description.nodes) {
      const node = nodes[name];
      if (node === undefined) continue;
      nodes[name] = { ...node, image: procedure.image };
      await plain.set({ ...settings, nodes });
      // Connects over SSH to stop the service and unmount its volume, so that Terraform can detach the volume.
      await using ssh = await openSsh(procedure, instances.get(name)?.InstanceId ?? '');
      const from = processClock.now();
      await runAsRoot(ssh, `systemctl stop ${procedure.service.name} moult-data`);
      await plain.applyNode(name);
      await untilVoter(procedure, name);
      turns.set(name, { from, to: processClock.now() });
    }
    return turns;
  };
}

function plainNode(
  { volumeId, serviceAddress, subnetId }: ClusterDescription['nodes'][number],
  instance: Instance | undefined,
): PlainNode {
  const data = instance?.BlockDeviceMappings?.find(({ Ebs }) => Ebs?.VolumeId === volumeId);
  const tags = (instance?.Tags ?? []).map(({ Key = '', Value = '' }): [string, string] => [Key, Value]);
  return {
    image: instance?.ImageId ?? '',
    subnet: subnetId,
    address: serviceAddress,
    volume: volumeId,
    device: data?.DeviceName ?? '',
    tags: Object.fromEntries(tags.filter(([key]) => !key.startsWith('aws:'))),
  };
}
