import type { EngineFacts } from '../machines/engine.js';
import { formatCommand } from '../format-command.js';
import { missing, partly, works, type Finding } from './finding.js';

/** The result of testing whether a container can access its own block devices and no others. */
export type DeviceFilter =
  | { readonly kind: 'works' }
  /** The test could not run, because there is no base image yet or no free loop device. */
  | { readonly kind: 'untried' }
  /** The engine could not run a container with an instance's privileges and limits. */
  | { readonly kind: 'container-fails'; readonly why: string }
  /** The container could not open its own device. */
  | { readonly kind: 'denies-all'; readonly why: string }
  /** The container could open a device that it was not given. */
  | { readonly kind: 'denies-nothing' };

/** Returns the command that mounts a missing cgroup v1 hierarchy. */
const mount = (controller: string) =>
  `mkdir -p /sys/fs/cgroup/${controller} && mount -t cgroup -o ${controller} ${controller} /sys/fs/cgroup/${controller}`;

/** Evaluates the device filter that gives instances their volumes: the `devices` controller on cgroup v1, or a BPF program on v2. */
export function deviceFilter(filter: DeviceFilter, cgroup: EngineFacts['cgroup']): Finding {
  const check = 'device filter';
  const type =
    cgroup === 'v1'
      ? `${mount('devices')}, and start dockerd again`
      : 'runc 1.1.5 or newer, and a kernel with CONFIG_CGROUP_BPF: grep CGROUP_BPF /boot/config-$(uname -r)';
  switch (filter.kind) {
    case 'works':
      return works(check, 'A container read the block device that it was given, and not the one beside it.');
    case 'untried':
      return partly(
        check,
        'Not tested: this needs loop devices and a base image, which the first start builds.',
        `${formatCommand('up', process.env)}, and ${formatCommand('doctor', process.env)} after it`,
      );
    case 'container-fails':
      return missing(
        check,
        `A container with an instance's privileges and limits failed: ${filter.why}`,
        'read the warnings of "docker info" and the log of dockerd',
      );
    case 'denies-all':
      return missing(check, `A container was not given its block device: ${filter.why}`, type);
    case 'denies-nothing':
      return partly(check, 'A container opened a block device that is not its own.', type);
  }
}

/** Evaluates block I/O throttling, which only the `volume-slow` fault needs. */
export function slowVolumes(hasBlockCgroups: boolean, cgroup: EngineFacts['cgroup']): Finding {
  const check = 'slow volumes';
  if (hasBlockCgroups) return works(check, 'The kernel supports block I/O throttling.');
  return partly(
    check,
    'This kernel does not support block I/O throttling, so the fault volume-slow is refused.',
    cgroup === 'v1' ? mount('blkio') : 'take cgroup_disable=io off the kernel’s command line',
  );
}
