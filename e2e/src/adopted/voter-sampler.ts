import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import type { OwnersCluster } from './owners-cluster.js';

/** The running instances that have this value of the tag `Role`. */
export async function listInstances({ place }: OwnersCluster, role: string): Promise<readonly Instance[]> {
  const Filters = [
    { Name: 'tag:Role', Values: [role] },
    { Name: 'instance-state-name', Values: ['running'] },
  ];
  const { Reservations = [] } = await place.clients.ec2Reads.send(new DescribeInstancesCommand({ Filters }));
  return Reservations.flatMap(({ Instances = [] }) => Instances);
}

/** Counts a cluster's voters twice a second, while its Auto Scaling group replaces the instances. */
export class VoterSampler implements AsyncDisposable {
  /** The addresses of the running instances. Like a load balancer, the sampler keeps them up to date. */
  readonly addresses: string[] = [];
  readonly #counts: number[] = [];
  readonly #stop = new AbortController();
  readonly #sampling: Promise<void>;

  constructor(owner: OwnersCluster, role: string, countVoters: (address: string) => Promise<number>) {
    this.#sampling = this.#sample(() => listInstances(owner, role), countVoters);
  }

  /** Returns the counts since the last call, without repetitions. */
  takeCounts(): readonly number[] {
    return this.#counts.splice(0).filter((count, at, all) => count !== all[at - 1]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    return this.#sampling;
  }

  async #sample(
    list: () => Promise<readonly Instance[]>,
    countVoters: (address: string) => Promise<number>,
  ): Promise<void> {
    while (!this.#stop.signal.aborted) {
      const addresses = (await list()).flatMap(({ PrivateIpAddress }) => PrivateIpAddress ?? []);
      this.addresses.splice(0, Infinity, ...addresses);
      // No member answers during an election.
      const count = await Promise.any(addresses.map(countVoters)).catch(() => null);
      if (count !== null) this.#counts.push(count);
      await sleep(500);
    }
  }
}
