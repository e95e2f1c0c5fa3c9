import { EbsVolume } from '@cdktf/provider-aws/lib/ebs-volume/index.js';
import { Construct } from 'constructs';
import type { NodePlan } from './address-plan.js';
import type { ClusterSpec } from './cluster-spec.js';
import { ignoredChanges } from './left-as-found.js';
import { tagKeys } from './tag-keys.js';

/** One encrypted data volume per node. It outlives instances and, except in throwaway environments, Terraform may not destroy it. */
export class DataVolumes extends Construct {
  /** Volume ids by node. */
  readonly ids: Readonly<Record<string, string>>;

  constructor(
    scope: Construct,
    id: string,
    props: {
      nodes: readonly NodePlan[];
      sizeGiB: number;
      /** The EBS volume type. If set, Terraform manages the type and the IOPS; otherwise it preserves manual changes to them. */
      type: ClusterSpec['volumeType'];
      iops: number | undefined;
      throughput: number | undefined;
      sizes: Readonly<Record<string, number>>;
      protect: boolean;
      adopt: Readonly<Record<string, string>>;
      cidr: string;
      /** Subnets by zone, in an existing VPC. Each volume is then also tagged with its subnet and service address. */
      subnets: Readonly<Record<string, string>> | undefined;
    },
  ) {
    super(scope, id);
    const { nodes, sizeGiB, sizes, protect, adopt, cidr, subnets } = props;
    // Set gp3's baseline of 3,000 IOPS explicitly, so that removing the `iops` setting returns a volume to that baseline.
    const { type, throughput, iops = type === 'gp3' ? 3_000 : undefined } = props;
    const managed = type === undefined ? [] : ['type', 'iops'];
    if (throughput !== undefined) managed.push('throughput');
    this.ids = Object.fromEntries(
      nodes.map(({ name, zone, serviceAddress }) => {
        const subnet = subnets?.[zone];
        const volume = new EbsVolume(this, name, {
          availabilityZone: zone,
          size: Math.max(sizeGiB, sizes[name] ?? 0),
          type: type ?? 'gp3',
          ...(iops === undefined ? {} : { iops }),
          ...(throughput === undefined ? {} : { throughput }),
          encrypted: true,
          tags: {
            Name: `${name}-data`,
            [tagKeys.node]: name,
            [tagKeys.block]: cidr,
            [tagKeys.format]: 'empty',
            ...(subnet === undefined
              ? {}
              : { [tagKeys.subnet]: subnet, [tagKeys.serviceAddress]: serviceAddress }),
          },
          lifecycle: {
            preventDestroy: protect,
            // Safety rule: tags are set only at creation, so Terraform never marks an existing or imported volume as empty.
            ignoreChanges: ignoredChanges.volume.filter((name) => !managed.includes(name)),
          },
        });
        const existing = adopt[name];
        if (existing !== undefined) volume.importFrom(existing);
        return [name, volume.id];
      }),
    );
  }
}
