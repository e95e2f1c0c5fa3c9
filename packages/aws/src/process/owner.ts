import { createHmac } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';

/** The identity of the process that owns a resource or lock, sufficient to prove later on the same host that it is dead. */
export interface Owner {
  readonly host: string;
  /** A hash of the machine id, which distinguishes hosts with the same name; empty if there is none. */
  readonly machine: string;
  /** The kernel's boot id; empty if it cannot be read. */
  readonly boot: string;
  readonly pid: number;
  /** The process's start time, so that a reused pid is not mistaken for the owner; empty if it cannot be read. */
  readonly started: string;
}

/** Whether an owner is alive, as far as this host can tell. */
export type OwnerState = 'alive' | 'dead' | 'unknown';

/** The inode number of the initial PID namespace: `PROC_PID_INIT_INO` in Linux's `proc_ns.h`. */
const initialPidNamespace = '4026531836';

/**
 * The host name, qualified by the PID namespace inside a container. A container may share its host's name but sees only its own processes,
 * so a live process elsewhere would otherwise seem dead.
 */
export function processHost(namespace: string = pidNamespace()): string {
  return namespace === initialPidNamespace || namespace === '' ? hostname() : `${hostname()}.pid${namespace}`;
}

/** The inode number of this process's PID namespace; empty on systems without namespaces. */
function pidNamespace(): string {
  try {
    return /\d+/.exec(readlinkSync('/proc/self/ns/pid'))?.[0] ?? '';
  } catch {
    return '';
  }
}

/** The identity of this process. */
export function thisProcess(): Owner {
  return ownerOf(process.pid);
}

/** The identity of a running process on this host. */
export function ownerOf(pid: number): Owner {
  return { host: processHost(), machine: machineHash(), boot: bootId(), pid, started: startOf(pid) ?? '' };
}

/**
 * Whether the process that owns a resource is alive; `unknown` if it is on another host. Both the host name and the machine id must match,
 * because two computers may both be called `debian` and containers of one image may share an id. Without a machine id, a different boot id
 * does not prove a reboot.
 */
export function ownerState(owner: Owner, here: Owner = thisProcess()): OwnerState {
  if (owner.host !== here.host || owner.machine !== here.machine) return 'unknown';
  if (owner.boot !== here.boot) return here.machine === '' ? 'unknown' : 'dead';
  if (here.machine === '' && here.boot === '') return 'unknown';
  if (!processLives(owner.pid)) return 'dead';
  return owner.started === (startOf(owner.pid) ?? '') ? 'alive' : 'dead';
}

/** Serializes an owner as one comma-separated tag value. */
export function ownerText({ host, machine, boot, pid, started }: Owner): string {
  return [host.replaceAll(',', '_'), machine, boot, pid, started].join(',');
}

/** Reads {@link ownerText} back; undefined for anything else. */
export function parseOwner(text: string): Owner | undefined {
  const [, host, machine, boot, pid, started] = pattern.exec(text) ?? [];
  if (host === undefined || machine === undefined || boot === undefined) return undefined;
  if (pid === undefined || started === undefined) return undefined;
  return { host, machine, boot, pid: Number(pid), started };
}

const pattern = /^([^,]*),([^,]*),([^,]*),(\d+),([^,]*)$/;

/** Whether a process with this pid exists in this PID namespace. */
export function processLives(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

/** A process's start time. Available only on Linux; elsewhere the pid alone identifies it. */
function startOf(pid: number): string | undefined {
  const stat = readable(`/proc/${pid}/stat`);
  // In /proc/PID/stat, the second field is the process name in parentheses, which may contain anything. The start time is the 20th field
  // after it.
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
}

/** A keyed hash of the machine id, as machine-id(5) requires: the id is confidential, and tags are readable across the account. */
function machineHash(): string {
  const id = readable('/etc/machine-id')?.trim() ?? '';
  return id === '' ? '' : createHmac('sha256', id).update('moult owner').digest('hex').slice(0, 16);
}

function bootId(): string {
  return readable('/proc/sys/kernel/random/boot_id')?.trim() ?? '';
}

function readable(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
