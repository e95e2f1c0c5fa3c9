import type Docker from 'dockerode';
import { bootDirectory, bootScript } from './boot-script.js';
import { speaks, type EngineFacts } from './engine.js';
import { containerName, label, networkName } from './names.js';
import type { MachineSpec } from './port.js';
import { newMachineShares } from './processor-weights.js';

/** The host-specific settings of an instance's container. */
export interface Placement {
  readonly cloudId: string;
  readonly image: string;
  /** Host directory that the machine sees read-only at {@link bootDirectory}. */
  readonly bootDir: string;
  /** The loop device minors reserved for this container, whether or not a volume uses them. */
  readonly minors: readonly number[];
  readonly engine: EngineFacts;
}

/** The process limit of a container. It is ample for a rehearsal and protects the host from a fork bomb. */
const pidsLimit = 4096;

/** The size of the console log that Docker keeps. It exceeds the 64 KiB that EC2 shows, to leave room for boot messages. */
const consoleLimit = '512k';

/**
 * From this Docker API version on, the MAC address is set per network. The container-wide setting is deprecated, and ignored from 1.52:
 * https://docs.docker.com/reference/api/engine/version-history/
 */
export const macPerNetwork = '1.44';

/**
 * Returns the Docker options for an instance's container: systemd as PID 1, no `--privileged`, and access to no block devices except its
 * reserved loop minors.
 */
export function containerFor(spec: MachineSpec, placement: Placement): Docker.ContainerCreateOptions {
  const { cloudId, engine } = placement;
  const network = networkName(cloudId, spec.vpcId);
  const mac = spec.macAddress === undefined ? {} : { MacAddress: spec.macAddress };
  const perNetwork = speaks(engine, macPerNetwork);
  return {
    name: containerName(cloudId, spec.instanceId),
    Image: placement.image,
    Hostname: spec.hostname.split('.')[0] ?? spec.instanceId,
    Entrypoint: ['/bin/sh', '-c', bootScript()],
    // From version 256, systemd runs on cgroup v1 only if forced.
    Env: ['container=docker', 'SYSTEMD_COLORS=false', 'SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1'],
    Labels: {
      [label.cloud]: cloudId,
      [label.machine]: spec.instanceId,
      [label.vpc]: spec.vpcId,
    },
    StopSignal: 'SIGRTMIN+3',
    Tty: true,
    ...(perNetwork ? {} : mac),
    HostConfig: {
      ...confineContainer(spec, placement),
      NetworkMode: network,
      // The engine mounts /tmp noexec by default; provisioning scripts are run from there.
      Tmpfs: {
        '/run': spec.runMiB === undefined ? '' : `size=${spec.runMiB}m`,
        '/run/lock': '',
        '/tmp': 'exec,mode=1777',
      },
      Binds: [`${placement.bootDir}:${bootDirectory}:ro`],
    },
    NetworkingConfig: {
      EndpointsConfig: {
        [network]: { IPAMConfig: { IPv4Address: spec.privateIp }, ...(perNetwork ? mac : {}) },
      },
    },
  };
}

/** Returns the privileges, device rules and resource limits of an instance's container. `doctor` tests a container with the same ones. */
export function confineContainer(
  spec: Pick<MachineSpec, 'vcpus' | 'memoryMiB'>,
  { minors, engine }: Pick<Placement, 'minors' | 'engine'>,
): Docker.HostConfig {
  return {
    // SYS_PTRACE lets root see the open files of other users' processes, as on EC2.
    CapAdd: ['SYS_ADMIN', 'NET_ADMIN', 'SYS_PTRACE'],
    SecurityOpt: ['seccomp=unconfined', ...(engine.appArmor === 'on' ? ['apparmor=unconfined'] : [])],
    CgroupnsMode: 'private',
    DeviceCgroupRules: minors.map((minor) => `b 7:${minor} rwm`),
    // The engine refuses more CPUs than the host has, so large instance types are capped.
    NanoCpus: Math.min(spec.vcpus, engine.cpus) * 1_000_000_000,
    CpuShares: newMachineShares,
    Memory: spec.memoryMiB * 1024 * 1024,
    // MemorySwap is memory plus swap. Instances have no swap, and Docker's default would double the limit.
    MemorySwap: spec.memoryMiB * 1024 * 1024,
    PidsLimit: pidsLimit,
    LogConfig: { Type: 'json-file', Config: { 'max-size': consoleLimit, 'max-file': '2' } },
  } as Docker.HostConfig;
}
