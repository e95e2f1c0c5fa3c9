import { between, type Random } from './random.js';

/** The minimum and maximum delay of an operation (ms), in addition to the host's own time. */
export type Span = readonly [min: number, max: number];

/** The simulated delays of EC2's asynchronous operations. */
export interface LatencyProfile {
  readonly boot: Span;
  readonly stop: Span;
  readonly terminate: Span;
  readonly attach: Span;
  readonly detach: Span;
  readonly addressMove: Span;
  readonly image: Span;
  readonly snapshot: Span;
  readonly snapshotCopy: Span;
  /** The time until a modified volume has its new size and performance. */
  readonly modify: Span;
  /** The further time until a volume modification is completed. */
  readonly optimize: Span;
  /** How far Describe calls lag behind writes. */
  readonly staleness: Span;
}

const none: Span = [0, 0];

/** The profiles by name. `fast` keeps only stale reads and pending copies, because code that depends on their absence is wrong. */
export const latencyProfiles: Readonly<Record<LatencyName, LatencyProfile>> = {
  fast: {
    boot: none,
    stop: none,
    terminate: none,
    attach: none,
    detach: none,
    addressMove: none,
    image: none,
    snapshot: none,
    // Longer than the staleness, so that a caller sees the copy pending.
    snapshotCopy: [1000, 2000],
    modify: none,
    optimize: none,
    // Long enough that an immediate read usually misses the write, but short enough for unit tests.
    staleness: [0, 250],
  },
  ec2: {
    // 20-30 s from RunInstances to a usable Linux with a small root volume; Colin Percival, "EC2 boot time benchmarking"
    // (https://www.daemonology.net/blog/2021-08-12-EC2-boot-time-benchmarking.html) measured 9-30 s by distribution.
    boot: [12_000, 24_000],
    // An orderly shutdown of the guest plus the release of the host; AWS documents "a few minutes" as the upper end
    // (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/Stop_Start.html); tens of seconds is the common case.
    stop: [10_000, 30_000],
    terminate: [10_000, 30_000],
    // The EBS CSI driver polls attachments from 1 s on with factor 1.8 and treats 90 s as stuck
    // (https://github.com/kubernetes-sigs/aws-ebs-csi-driver, pkg/cloud); a healthy one is done within a few polls.
    attach: [1000, 4000],
    detach: [1000, 4000],
    // "Assigning a private IP address is asynchronous": seconds at most
    // (https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AssignPrivateIpAddresses.html).
    addressMove: [500, 3000],
    // Image creation "can take several minutes" (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/creating-an-ami-ebs.html). The low end
    // is used, so that rehearsals finish in reasonable time.
    image: [60_000, 180_000],
    snapshot: [20_000, 60_000],
    // A copy is "completed on a best-effort basis" (https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CopySnapshot.html), and the
    // shortest duration that can be ordered is 15 minutes. Less is used, as for images.
    snapshotCopy: [120_000, 300_000],
    // "Size changes usually take a few seconds"; optimizing takes "from a few minutes to a few hours"
    // (https://docs.aws.amazon.com/ebs/latest/userguide/monitoring-volume-modifications.html): the low end, as for images.
    modify: [2000, 8000],
    optimize: [60_000, 180_000],
    // EC2's reads usually lag one to three seconds behind writes, although AWS recommends retrying with backoff for up to five minutes.
    staleness: [0, 3000],
  },
};

/** The names of the latency profiles. */
export type LatencyName = 'fast' | 'ec2';

/** Draws a delay in milliseconds from a span. */
export function draw(random: Random, [min, max]: Span): number {
  return between(random, min, max);
}
