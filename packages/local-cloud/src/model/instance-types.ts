/** The CPU architecture of an instance type. */
type Architecture = 'x86_64' | 'arm64';

/** The resources and limits of an instance type. */
export interface InstanceType {
  readonly name: string;
  readonly vcpus: number;
  readonly memoryMiB: number;
  readonly hypervisor: 'nitro' | 'xen';
  /** Only `x86_64` can boot locally. ARM types are listed so that an architecture mismatch gets EC2's error. */
  readonly architecture: Architecture;
  readonly burstable: boolean;
  /** The maximum number of network interfaces, and of private IPv4 addresses on each. */
  readonly interfaces: number;
  readonly addressesPerInterface: number;
}

/** The burstable sizes, as vCPUs, memory in GiB, interfaces and addresses per interface. */
const burstableSizes: Readonly<Record<string, readonly [number, number, number, number]>> = {
  nano: [2, 0.5, 2, 2],
  micro: [2, 1, 2, 2],
  small: [2, 2, 3, 4],
  medium: [2, 4, 3, 6],
  large: [2, 8, 3, 12],
  xlarge: [4, 16, 4, 15],
  '2xlarge': [8, 32, 4, 15],
};

/** The fixed-performance sizes, as vCPUs, interfaces and addresses per interface. Memory depends on the family. */
const fixedSizes: Readonly<Record<string, readonly [number, number, number]>> = {
  large: [2, 3, 10],
  xlarge: [4, 4, 15],
  '2xlarge': [8, 4, 15],
  '4xlarge': [16, 8, 30],
};

/** GiB per vCPU of the families: compute 2, general 4, memory 8. */
const families: Readonly<Record<string, number>> = {
  c5: 2,
  c6i: 2,
  c7i: 2,
  m5: 4,
  m6i: 4,
  m7i: 4,
  r5: 8,
  r6i: 8,
  r7i: 8,
  c7g: 2,
  m7g: 4,
  r7g: 8,
};

/** Graviton (ARM) family names end in `g`. */
const architectureOf = (family: string): Architecture => (family.endsWith('g') ? 'arm64' : 'x86_64');

/**
 * The supported instance types, with AWS's published specifications: https://docs.aws.amazon.com/ec2/latest/instancetypes/gp.html, co.html
 * and mo.html (address limits are in the network tables).
 */
export const instanceTypes: ReadonlyMap<string, InstanceType> = new Map(
  [
    ...burstable('t3', 'nitro'),
    ...burstable('t3a', 'nitro'),
    ...burstable('t4g', 'nitro'),
    ...burstable('t2', 'xen'),
    ...fixed(),
  ].map((type) => [type.name, type]),
);

function burstable(family: string, hypervisor: 'nitro' | 'xen'): InstanceType[] {
  return Object.entries(burstableSizes).map(([size, [vcpus, gib, interfaces, addresses]]) => ({
    name: `${family}.${size}`,
    // The three smallest T2 types have one vCPU.
    vcpus: family === 't2' && ['nano', 'micro', 'small'].includes(size) ? 1 : vcpus,
    memoryMiB: gib * 1024,
    hypervisor,
    architecture: architectureOf(family),
    burstable: true,
    interfaces,
    addressesPerInterface: addresses,
  }));
}

function fixed(): InstanceType[] {
  return Object.entries(families).flatMap(([family, gibPerVcpu]) =>
    Object.entries(fixedSizes).map(([size, [vcpus, interfaces, addresses]]) => ({
      name: `${family}.${size}`,
      vcpus,
      memoryMiB: vcpus * gibPerVcpu * 1024,
      hypervisor: 'nitro' as const,
      architecture: architectureOf(family),
      burstable: false,
      interfaces,
      addressesPerInterface: addresses,
    })),
  );
}
