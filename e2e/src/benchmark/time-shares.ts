/** The users of the processor. `machines` is everything else on the host: instances, Docker, and a cloud outside the measured command. */
export const consumers = ['Terraform', 'moto', 'Moult', 'machines'] as const;

/** A user of the processor. */
export type Consumer = (typeof consumers)[number];

/** The time between two samples, and the processor time that was used in it (ms). */
export interface Interval {
  readonly wallMs: number;
  readonly cpuMs: Readonly<Record<Consumer, number>>;
}

/** Parts of the elapsed time that add up to all of it (ms). */
export type TimeShares = Readonly<Record<Consumer | 'waiting', number>>;

/**
 * Splits the elapsed time. An interval in which at least one core was busy is divided in proportion to processor time. In any other, the
 * rest counts as waiting. Pure.
 */
export function splitTime(intervals: readonly Interval[]): TimeShares {
  const shares = { Terraform: 0, moto: 0, Moult: 0, machines: 0, waiting: 0 };
  for (const { wallMs, cpuMs } of intervals) {
    const busyMs = consumers.reduce((sum, name) => sum + cpuMs[name], 0);
    const scale = busyMs > wallMs ? wallMs / busyMs : 1;
    for (const name of consumers) shares[name] += cpuMs[name] * scale;
    shares.waiting += Math.max(0, wallMs - busyMs);
  }
  return shares;
}

/** Classifies a child of the benchmark by the kernel's name for it. Pure. */
export function classifyProcess(name: string): Consumer {
  if (/^(terraform|tofu)/.test(name)) return 'Terraform';
  if (/^(moto|python)/.test(name)) return 'moto';
  return /^(node|MainThread|npm|esbuild)/.test(name) ? 'Moult' : 'machines';
}
