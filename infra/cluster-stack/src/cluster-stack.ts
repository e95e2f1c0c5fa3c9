import { AwsProvider } from '@cdktf/provider-aws/lib/provider/index.js';
import { Lazy, S3Backend, TerraformOutput, TerraformStack } from 'cdktf';
import type { Construct } from 'constructs';
import { AddressHolders } from './address-holders.js';
import { type AddressPlan, planAddresses } from './address-plan.js';
import { ClientsFirewall } from './clients-firewall.js';
import type { ClusterDescription } from './cluster-description.js';
import type { ClusterSpec } from './cluster-spec.js';
import { DataVolumes } from './data-volumes.js';
import { DnsRecords } from './dns-records.js';
import { Firewall } from './firewall.js';
import { InstanceRole } from './instance-role.js';
import { Isolation } from './isolation.js';
import { MachineTemplate } from './machine-template.js';
import { Network } from './network.js';
import { consulPeerPorts } from './peer-ports.js';
import { regionSettings } from './region.js';
import { listStayingNodes } from './resize.js';
import { addTags, ownerTags, releaseTags } from './tags.js';

/** The resources of a cluster that outlive an upgrade. It has no instances, because the engine manages those. */
export class ClusterStack extends TerraformStack {
  constructor(scope: Construct, id: string, spec: ClusterSpec) {
    super(scope, id);
    const name = `${spec.environment}-${spec.cluster}`;
    const tags = ownerTags(spec);
    new S3Backend(this, {
      bucket: spec.stateBucket,
      key: `terraform/${spec.environment}/${spec.cluster}`,
      ...regionSettings(spec.region),
      encrypt: true,
    });
    // The backend's `use_lockfile` setting is added as an override, because cdktf's S3 backend type predates it.
    this.addOverride('terraform.backend.s3.use_lockfile', true);
    new AwsProvider(this, 'aws', { ...regionSettings(spec.region), defaultTags: [{ tags }] });

    const addresses = planAddresses(spec);
    const network = this.#network(spec, name, addresses);
    const { vpcId, subnetIds } = network;
    const securityGroupId = this.#firewall(spec, name, network);
    const role = new InstanceRole(this, 'role', {
      ...spec,
      name: spec.roleName ?? name,
      ...(spec.isolation === undefined ? {} : { rolePolicies: [] }),
    });
    const protect = spec.lifetime.kind === 'lasting';
    const volumes = new DataVolumes(this, 'data', {
      nodes: addresses.nodes,
      sizeGiB: spec.dataVolumeGiB,
      type: spec.volumeType,
      iops: spec.volumeIops,
      throughput: spec.volumeThroughput,
      sizes: spec.volumeSizes ?? {},
      protect,
      adopt: spec.adopt ?? {},
      cidr: spec.cidr,
      subnets: spec.network?.subnets,
    });
    const template = new MachineTemplate(this, 'machine', {
      ...spec,
      name,
      profileName: role.profileName,
      securityGroupId: spec.network === undefined ? securityGroupId : undefined,
      tags: releaseTags(spec),
    });

    const description: ClusterDescription = {
      environment: spec.environment,
      cluster: spec.cluster,
      release: spec.release,
      region: spec.region,
      vpcId,
      cidr: spec.cidr,
      securityGroupId,
      ...this.#optional(spec, { name, vpcId, securityGroupId, nodes: addresses.nodes }),
      imageId: spec.imageId,
      launchTemplate: { id: template.id, version: template.latestVersion },
      ...choicesOf(spec),
      nodes: addresses.nodes.map(({ name: node, zone, serviceAddress }) => ({
        name: node,
        zone,
        subnetId: subnetIds[zone] ?? '',
        volumeId: volumes.ids[node] ?? '',
        serviceAddress,
        ...(spec.certificateNames && { certificateNames: spec.certificateNames }),
      })),
    };
    addTags(this, spec.tags);
    // For a plain object, cdktf calls `util.isArray`, which Node.js has deprecated.
    new TerraformOutput(this, 'cluster', { value: Lazy.anyValue({ produce: () => description }) });
  }

  /**
   * Defines the cluster's own VPC, or refers to an existing one. An existing VPC is not part of the stack, so that Terraform never changes
   * or deletes it.
   */
  #network(
    { network, cidr, isolation }: ClusterSpec,
    name: string,
    addresses: AddressPlan,
  ): Pick<Network, 'vpcId' | 'subnetIds'> {
    if (network !== undefined) return { vpcId: network.vpcId, subnetIds: network.subnets };
    return new Network(this, 'network', { name, cidr, addresses, hasEndpoints: isolation !== undefined });
  }

  /** Returns the id of the members' security group. */
  #firewall(spec: ClusterSpec, name: string, network: Pick<Network, 'vpcId'>): string {
    const { isolation } = spec;
    const { securityGroupId: members } = new Firewall(this, 'firewall', {
      name,
      vpcId: network.vpcId,
      operatorCidr: spec.operatorCidr,
      peerPorts: spec.peerPorts ?? consulPeerPorts,
      monitoringPorts: omitClientRules(spec),
      isIsolated: isolation !== undefined,
    });
    if (isolation === undefined) return members;
    // Isolation is refused in a shared VPC, because the private DNS of the cluster's VPC endpoints would capture the AWS calls of every
    // other instance there.
    if (!(network instanceof Network)) throw new Error('An isolated cluster needs a VPC of its own.');
    new Isolation(this, 'isolation', { ...spec, ...isolation, name, network, members });
    return members;
  }

  /** Adds the optional resources: network interfaces that hold unused service addresses, security group rules for clients, and DNS records. */
  #optional(
    { network, clients, names, archiveAccess, resize, forget = [] }: ClusterSpec,
    { nodes, securityGroupId, ...where }: Surroundings,
  ): Pick<ClusterDescription, 'network' | 'clients' | 'names' | 'archiveAccess' | 'resize'> {
    if (forget.length > 0)
      this.addOverride(
        'removed',
        forget.map((from) => ({ from, lifecycle: { destroy: false } })),
      );
    const published =
      resize?.published === undefined ? listStayingNodes(nodes, resize) : nodes.slice(0, resize.published);
    return {
      ...(resize && { resize }),
      ...(archiveAccess && { archiveAccess }),
      ...(network === undefined
        ? {}
        : {
            network: {
              blocks: network.blocks,
              publicAddresses: network.publicAddresses,
              reservedAddresses: network.reservedAddresses,
              holders: new AddressHolders(this, 'addresses', {
                name: where.name,
                network,
                nodes,
                securityGroupId,
              }).ids,
            },
          }),
      ...(clients === undefined
        ? {}
        : {
            clients: {
              securityGroupId: new ClientsFirewall(this, 'clients', {
                ...where,
                members: securityGroupId,
                clients,
              }).securityGroupId,
              ports: clients.ports,
              from: clients.from,
            },
          }),
      ...(names === undefined
        ? {}
        : {
            names: new DnsRecords(this, 'names', { names, nodes: published }).described,
          }),
    };
  }
}

interface Surroundings extends Pick<AddressPlan, 'nodes'> {
  readonly name: string;
  readonly vpcId: string;
  /** The members' security group. */
  readonly securityGroupId: string;
}

function choicesOf(spec: ClusterSpec): Pick<ClusterDescription, 'choices'> {
  const { choices, instanceType, keyPair, operatorCidr, dataVolumeGiB } = spec;
  if (choices === undefined) return {};
  return { choices: { ...choices, instanceType, keyPair, operatorCidr, dataVolumeGiB } };
}

/** The monitoring ports without the sources that already reach them as clients, because EC2 rejects a duplicate rule. */
function omitClientRules({ monitoringPorts = [], clients }: ClusterSpec): typeof monitoringPorts {
  return monitoringPorts.map(({ port, protocol, from }) => {
    const isClientPort =
      clients?.ports.some((one) => one.port === port && one.protocol === protocol) === true;
    return {
      port,
      protocol,
      from: isClientPort ? from.filter((source) => !clients.from.includes(source)) : from,
    };
  });
}
