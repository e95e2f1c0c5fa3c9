import type { Context } from './context.js';
import type { FactsBySource, InstanceFacts } from './imds-facts.js';
import { timestamp } from './model/clock.js';
import type { Instance } from './model/instance.js';
import { instanceTypes } from './model/instance-types.js';
import type { Tags } from './model/store.js';

/** Creates the lookup from a source address to the metadata of the instance that currently has it. */
export function factsBySource(context: () => Context): FactsBySource {
  return (vpcId, sourceIp) => {
    const current = context();
    const instance = current.store.instances
      .all()
      .find(
        (i) =>
          i.placement.vpcId === vpcId &&
          i.state !== 'terminated' &&
          i.state !== 'stopped' &&
          i.network.delivered.includes(sourceIp),
      );
    return instance === undefined ? undefined : factsOf(current, instance);
  };
}

/** Keeps an instance's current tags and addresses in its metadata for as long as a `tag-lag` fault says. Call it before changing them. */
export function holdMetadata(context: Context, resourceId: string): void {
  const { store, faults, clock } = context;
  const instance = store.instances.get(resourceId);
  if (instance === undefined) return;
  const struck = faults.strikeAll('tag-lag', (fault) => fault.in === 'metadata', `metadata of ${resourceId}`);
  if (struck.length === 0) return;
  const until = clock.now() + Math.max(...struck.map(({ fault }) => fault.seconds * 1000));
  const held = { until, tags: tagsFor(context, instance), privateIps: instance.network.delivered };
  store.staleMetadata.set(resourceId, [...(store.staleMetadata.get(resourceId) ?? []), held]);
}

function factsOf(context: Context, instance: Instance): InstanceFacts {
  const { placement, network, key, profile } = instance;
  const stale = context.store.staleMetadata
    .get(instance.id)
    ?.find(({ until }) => until > context.clock.now());
  return {
    instanceId: instance.id,
    imageId: instance.imageId,
    instanceType: instance.instanceType,
    accountId: context.accountId,
    region: context.region,
    availabilityZone: placement.zone,
    reservationId: instance.reservationId,
    launchIndex: instance.launchIndex,
    pendingTime: timestamp(instance.launchTime),
    hostname: instance.hostname,
    macAddress: network.macAddress,
    vpcId: placement.vpcId,
    vpcCidr: placement.vpcCidr,
    secondaryCidrs: placement.secondaryCidrs,
    subnetId: placement.subnetId,
    subnetCidr: placement.subnetCidr,
    networkInterfaceId: network.id,
    securityGroups: instance.groups,
    privateIps: stale?.privateIps ?? network.delivered,
    ...(instance.publicIp === undefined ? {} : { publicIp: instance.publicIp }),
    ...(instance.userData === '' ? {} : { userData: Buffer.from(instance.userData, 'base64') }),
    publicKeys: key === undefined ? [] : [{ name: key.name, openSshKey: key.openSshKey }],
    tags: stale?.tags ?? tagsFor(context, instance),
    metadataOptions: instance.metadata,
    ...(profile === undefined
      ? {}
      : { instanceProfile: { arn: profile.arn, id: profile.id, roleName: profile.roleName } }),
  };
}

/**
 * Only Nitro instances see tag changes immediately. Others see the tags from their last start:
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/work-with-tags-in-IMDS.html
 */
function tagsFor({ store }: Context, { id, instanceType, tagsAtStart }: Instance): Tags {
  const onNitro = instanceTypes.get(instanceType)?.hypervisor === 'nitro';
  return (onNitro ? store.tags.get(id) : tagsAtStart) ?? {};
}
