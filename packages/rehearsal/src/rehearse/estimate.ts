import type { RehearsalRequest } from '../request/request.js';

/**
 * AWS prices in US dollars in us-east-1, April 2026: https://aws.amazon.com/ec2/pricing/on-demand/, https://aws.amazon.com/ebs/pricing/ and
 * https://aws.amazon.com/vpc/pricing/. They are used only for the printed estimate.
 */
const prices = {
  region: 'us-east-1',
  asOf: 'April 2026',
  /** One `t3.small` instance, per hour. */
  instance: 0.0208,
  /** Surplus CPU credits for the two vCPUs of a `t3.small`, per hour. */
  surplus: 2 * 0.05,
  /** One public IPv4 address, per hour. */
  address: 0.005,
  /** `gp3` storage, per GiB-month. */
  volume: 0.08,
} as const;

const hoursAMonth = 730;

/** Volume sizes in a rehearsal (GiB). */
const gibibytes = { root: 8, data: 1 };

/** Minutes to build both images concurrently, create the cluster, replace one node, and delete everything. */
const minutes = { images: 25, create: 8, replacement: 5, destroy: 7 };

/** The estimated duration and cost of a rehearsal on AWS. */
export interface Estimate {
  readonly minutes: number;
  /** The estimated cost in US dollars. */
  readonly cost: number;
}

/** An upper bound for an ordinary rehearsal: it assumes that both images are built and that every instance is always busy. Pure. */
export function estimateRehearsal({ nodes }: Pick<RehearsalRequest, 'nodes'>): Estimate {
  const cluster = minutes.create + nodes * minutes.replacement + minutes.destroy;
  const hourly = prices.instance + prices.surplus + prices.address;
  const stored = (prices.volume * (gibibytes.root + gibibytes.data)) / hoursAMonth;
  // Each image build uses one instance at a time. The cluster has one extra instance while a node is replaced.
  const instanceHours = (2 * minutes.images + (nodes + 1) * cluster) / 60;
  return { minutes: minutes.images + cluster, cost: instanceHours * (hourly + stored) };
}

/** The estimate that is printed before the confirmation prompt. Pure. */
export function estimateLines(
  request: Pick<RehearsalRequest, 'load' | 'nodes' | 'own' | 'region'>,
  account: string,
): readonly string[] {
  const { copy, own } = request.own?.service ?? {};
  if (copy !== undefined && own !== undefined) {
    const { backup } = copy;
    const { nodes, instanceType, volume } = own.to;
    return [
      `This rehearsal restores backup ${backup.id} of ${backup.environment} into an isolated VPC in account ${account}, region ${request.region}.`,
      `It creates VPC endpoints, ${nodes} volumes of ${volume.sizeGiB} GiB and up to ${nodes + 3} ${instanceType} instances, and removes them at the end. Its duration and cost depend on the data.`,
    ];
  }
  const { minutes: all, cost } = estimateRehearsal(request);
  const { region, asOf } = prices;
  const type = own?.to.instanceType ?? 't3.small';
  return [
    `This rehearsal runs in AWS account ${account}, region ${request.region}.`,
    `It creates its own VPC and ${request.nodes} ${type} instances, plus one during each replacement, and builds any missing images. It deletes all of these at the end.`,
    `Estimate: ${all} minutes (${all - minutes.images} if both images exist) and less than ${dollars(cost)} at the prices of ${region}, ${asOf}; other regions cost up to twice as much.`,
    ...(type === 't3.small' ? [] : [`The estimate assumes t3.small; ${type} may cost much more.`]),
    ...(request.load === undefined
      ? []
      : ["The estimate omits the heavy load's larger volumes, and its traffic between zones."]),
  ];
}

/** Rounds up to ten cents. */
function dollars(cost: number): string {
  return `$${(Math.ceil(cost * 10) / 10).toFixed(2)}`;
}
