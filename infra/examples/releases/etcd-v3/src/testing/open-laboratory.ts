import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, imageBuilder, imageStore, Laboratory } from '@moult/laboratory';

/** Starts a local cloud for tests that has only the etcd images of these versions. */
export async function openLaboratory(versions: readonly ('v2' | 'v3')[]): Promise<Laboratory> {
  const lab = await Laboratory.open(etcd, Math.floor(Math.random() * 1_000), [], { imageStore });
  const subnet = await createBuildSubnet(lab.clients.ec2);
  for (const version of versions) {
    // Use Debian's packages, because tests do not download from etcd's upstream.
    const how = ['--source', 'debian', '--subnet', subnet];
    const baked = await lab.type([imageBuilder, 'build', `images/etcd/${version}`, ...how]);
    if (baked.code === 0) continue;
    await lab[Symbol.asyncDispose]();
    throw new Error(baked.said);
  }
  return lab;
}
