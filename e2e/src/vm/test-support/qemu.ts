import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import type { MachineSpec } from '@moult/local-cloud/internal';
import { execa } from 'execa';
import { z } from 'zod';
import type { Disk } from './disk.js';

/** An attached volume. */
export interface Drive {
  readonly id: string;
  readonly file: string;
  readonly driver: 'nvme' | 'virtio-blk-pci';
}

/** The hardware of a virtual machine. `root` and `console` are files. */
export interface Hardware {
  readonly spec: MachineSpec;
  readonly root: string;
  readonly console: string;
  readonly tap: string;
  readonly drives: Map<string, Drive>;
}

const platforms = {
  amd64: { command: 'qemu-system-x86_64 -machine pc -cpu qemu64,+rdrand,-svm', tty: 'ttyS0', bus: 'pci.0' },
  // cloud-init recognizes EC2 by SMBIOS, which needs UEFI on arm64. The root port takes one data volume.
  arm64: {
    command:
      'qemu-system-aarch64 -machine virt -cpu cortex-a72 -bios /usr/share/qemu-efi-aarch64/QEMU_EFI.fd -device virtio-rng-pci -device pcie-root-port,id=data,chassis=1',
    tty: 'ttyAMA0',
    bus: 'data',
  },
} as const;

const message = z.object({
  id: z.string().optional(),
  event: z.string().optional(),
  data: z.object({ device: z.string().optional() }).optional(),
  error: z.object({ desc: z.string() }).optional(),
});

/** The time limit for an answer of QEMU (ms). Unplugging is the slowest, because the guest's kernel takes part. */
const answerMs = 120_000;

const blockOptions = ({ id, file }: Drive) => ({
  driver: 'raw',
  'node-name': id,
  file: { driver: 'file', filename: file },
});

function deviceOptions({ architecture }: Disk, { id, driver }: Drive): object {
  return { driver, id, drive: id, serial: id.replace('-', ''), bus: platforms[architecture].bus };
}

function buildCommand(disk: Disk, { spec, root, console, tap, drives }: Hardware): string[] {
  const { command, tty } = platforms[disk.architecture];
  const uuid = `ec200000-0000-4000-8000-${spec.instanceId.slice(-12)}`;
  return [
    `${command} -nodefaults -display none -accel tcg -m ${spec.memoryMiB} -qmp stdio`.split(' '),
    ['-smbios', `type=1,manufacturer=Amazon EC2,uuid=${uuid},serial=${uuid}`],
    ['-kernel', `${disk.folder}/vmlinuz`, '-initrd', `${disk.folder}/initrd.img`],
    // With fixed addresses, QEMU reuses translated code across processes.
    ['-append', `root=LABEL=root ro console=${tty},115200 norandmaps mitigations=off`],
    // Discards are ignored, as on EBS, so that only the seal's own writes remove deleted data.
    ['-drive', `file=${root},format=qcow2,if=none,id=root,cache=unsafe,discard=ignore`],
    ['-device', `nvme,drive=root,serial=vol${spec.instanceId.slice(2)},addr=4`],
    ['-netdev', `tap,id=net,ifname=${tap},script=no,downscript=no,vnet_hdr=off`],
    ['-device', `virtio-net-pci,netdev=net,mac=${spec.macAddress ?? ''},addr=5,romfile=`],
    ['-chardev', `file,id=console,path=${console},append=on`, '-serial', 'chardev:console'],
    ...[...drives.values()].map((drive) => [
      '-blockdev',
      JSON.stringify(blockOptions(drive)),
      '-device',
      JSON.stringify(deviceOptions(disk, drive)),
    ]),
  ].flat();
}

/** A running QEMU process. */
export type Qemu = Awaited<ReturnType<typeof startQemu>>;

/** Starts QEMU under software emulation, and controls it through QMP. Its errors go to standard error. */
export async function startQemu(disk: Disk, hardware: Hardware) {
  const [program = '', ...args] = buildCommand(disk, hardware);
  const child = execa(program, args, { reject: false, buffer: false, stderr: 'inherit' });
  const exited = child.then(() => undefined);
  const events = new EventEmitter();
  createInterface({ input: child.stdout }).on('line', (line) => {
    const { id, event = '', data, error } = message.parse(JSON.parse(line));
    events.emit(id ?? `${event} ${data?.device ?? ''}`, error?.desc);
  });
  const receive = async (name: string): Promise<void> => {
    const answer: Promise<unknown[]> = once(events, name, { signal: AbortSignal.timeout(answerMs) });
    const [error] = await Promise.race([answer, exited.then(() => ['QEMU has exited'])]);
    if (typeof error === 'string') throw new Error(`${name}: ${error}`);
  };
  let sent = 0;
  const send = (execute: string, options: object = {}): Promise<void> => {
    const id = `${execute} ${sent++}`;
    child.stdin.write(`${JSON.stringify({ execute, arguments: options, id })}\n`);
    return receive(id);
  };
  await send('qmp_capabilities');
  return {
    exited,
    resize: (id: string, size: number) => send('block_resize', { 'node-name': id, size }),
    async plug(drive: Drive) {
      await send('blockdev-add', blockOptions(drive));
      await send('device_add', deviceOptions(disk, drive));
    },
    async unplug(id: string) {
      await Promise.all([receive(`DEVICE_DELETED ${id}`), send('device_del', { id })]);
      await send('blockdev-del', { 'node-name': id });
    },
    /** Presses the power button, and cuts the power after the grace period. */
    async stop(graceSeconds: number) {
      const timer = setTimeout(() => child.kill('SIGKILL'), graceSeconds * 1000);
      if (graceSeconds > 0) await send('system_powerdown');
      await exited;
      clearTimeout(timer);
    },
  };
}
