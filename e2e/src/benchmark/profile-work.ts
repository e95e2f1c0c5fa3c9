import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { classifyProcess, type Interval, splitTime, type TimeShares } from './time-shares.js';

/** Where the time of a command went. */
export interface Profile {
  readonly wallMs: number;
  readonly shares: TimeShares;
  /** The largest sum of the resident memory of Moult, Terraform and moto. */
  readonly peakBytes: number;
}

interface ProcessSample {
  readonly pid: number;
  readonly parent: number;
  readonly name: string;
  readonly cpuMs: number;
  readonly bytes: number;
}

interface Sample {
  readonly at: number;
  readonly busyMs: number;
  readonly children: readonly ProcessSample[];
}

/** The last interval of a process counts as `machines`, so it must be short compared with the second for which a provider runs. */
const sampleMs = 200;

/** The units of `/proc/PID/stat` on Linux x86-64. */
const tickMs = 10;
const pageBytes = 4096;

/** Samples this process's descendants while `work` runs. The host must be otherwise idle. */
export async function profileWork<Value>(
  work: () => Promise<Value>,
): Promise<Profile & { readonly value: Value }> {
  const intervals: Interval[] = [];
  const first = takeSample();
  let last = first;
  let peakBytes = 0;
  const record = (): void => {
    const next = takeSample();
    intervals.push(compareSamples(last, next));
    peakBytes = Math.max(
      peakBytes,
      next.children.reduce((sum, { bytes }) => sum + bytes, 0),
    );
    last = next;
  };
  const timer = setInterval(record, sampleMs);
  const value = await work().finally(() => clearInterval(timer));
  record();
  return { value, wallMs: last.at - first.at, shares: splitTime(intervals), peakBytes };
}

function compareSamples(before: Sample, after: Sample): Interval {
  const cpuMs = { Terraform: 0, moto: 0, Moult: 0, machines: 0 };
  for (const child of after.children) {
    const earlier = before.children.find(({ pid }) => pid === child.pid);
    cpuMs[classifyProcess(child.name)] += child.cpuMs - (earlier?.cpuMs ?? 0);
  }
  cpuMs.machines = Math.max(0, after.busyMs - before.busyMs - cpuMs.Terraform - cpuMs.moto - cpuMs.Moult);
  return { wallMs: after.at - before.at, cpuMs };
}

function takeSample(): Sample {
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess);
  const listDescendants = (pid: number): readonly ProcessSample[] =>
    all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...listDescendants(child.pid)]);
  // Between fork and exec, a child has no processor time yet, and shows its parent's memory.
  const children = listDescendants(process.pid).filter(
    ({ name, cpuMs }) => cpuMs > tickMs && classifyProcess(name) !== 'machines',
  );
  const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0);
  return { at: performance.now(), busyMs, children };
}

/** Empty if the process has exited. */
function readProcess(pid: string): readonly ProcessSample[] {
  try {
    const [, name = '', rest = ''] = /\((.*)\) (.*)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
    const fields = rest.split(' ');
    // The numbers are those of proc_pid_stat(5), in which the name is the second field.
    const field = (number: number): number => Number(fields[number - 3]);
    const cpuMs = (field(14) + field(15)) * tickMs;
    return [{ pid: Number(pid), parent: field(4), name, cpuMs, bytes: field(24) * pageBytes }];
  } catch {
    return [];
  }
}
