import { type Clients, readCredentialsExpiry, listLostSettings, readProtection } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ObservationPorts, Observation, Release } from '@moult/rolling-upgrade/internal';
import { neededMs, observeUntilHealthy } from '../../rollout/observe-until-healthy.js';

/**
 * Observes a cluster for `plan` or `status`. It also reads what a run does not poll, such as the credentials' expiry and the instances'
 * stop protection.
 */
export async function observeCluster(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  ports: ObservationPorts,
  release: Pick<Release, 'cluster' | 'nodes' | 'instanceType'> & {
    readonly template: Pick<Release['template'], 'id'>;
    readonly network?: ClusterDescription['network'];
  },
  maxObservations?: number,
): Promise<Observation> {
  const seen = await observeUntilHealthy(ports, release, maxObservations);
  const living = seen.cloud.instances.filter(({ state }) => state !== 'terminated').map(({ id }) => id);
  const nodes = release.nodes.map(({ name, volume, address }) => ({
    name,
    volumeId: volume,
    serviceAddress: address,
  }));
  const [credentialsEnd, protection, losses] = await Promise.all([
    readCredentialsExpiry(ec2Reads, { now: seen.at, neededMs }),
    readProtection(ec2Reads, living),
    listLostSettings(ec2Reads, nodes, {
      instances: living,
      template: release.template.id,
      ...(release.network === undefined ? {} : { publicAddresses: release.network.publicAddresses }),
      ...(release.instanceType === undefined ? {} : { instanceType: release.instanceType }),
    }),
  ]);
  // A spare instance is only terminated, so none of its settings would have been carried over.
  const spares = listSpares(release.nodes, seen);
  const instances = seen.cloud.instances.map((one) => {
    const lost = spares.includes(one.id) ? [] : (losses.get(one.id) ?? []);
    return { ...one, ...protection.get(one.id), ...(lost.length === 0 ? {} : { losses: lost }) };
  });
  return { ...seen, cloud: { ...seen.cloud, instances, credentialsEnd } };
}

/** Lists the instances whose node's volume is attached to another one. */
function listSpares(nodes: Release['nodes'], { cloud }: Observation): readonly string[] {
  return cloud.instances.flatMap(({ id, node }) => {
    const volume = nodes.find(({ name }) => name === node)?.volume;
    const attachment = cloud.volumes.find((one) => one.id === volume)?.attachment;
    return attachment?.kind === 'attached' && attachment.instance !== id ? id : [];
  });
}
