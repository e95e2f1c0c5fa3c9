import { travelMs } from '@moult/member-probe/internal';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { AdoptedWorkload, ClusterConnection, KvTarget } from '@moult/service';
import { processClock } from '../traffic/clock.js';
import type { KeyAccess } from './test-keys.js';

/** The limit (ms) of a request before or after the traffic, without its round trips. It may have to open an SSH session and log in. */
const requestMs = 5_000;

/** The clients of a cluster's members, which follow a run's observations, because a run may replace members with new ones. */
export class FollowedMembers {
  readonly #workload: AdoptedWorkload;
  readonly #connection: ClusterConnection;
  readonly #targets = new Map<string, KvTarget>();
  #voters: readonly string[];
  #healthy: readonly string[];

  constructor(workload: AdoptedWorkload, connection: ClusterConnection) {
    this.#workload = workload;
    this.#connection = connection;
    this.#voters = connection.nodes;
    this.#healthy = connection.nodes;
  }

  /** Takes the voters from the leader's answer. Without a leader, the last known ones remain. */
  follow({ members }: ObservedService): void {
    const answers = members.flatMap(({ node, answer }) =>
      answer.kind === 'answered' ? { ...answer, node } : [],
    );
    const leader = answers.find((one) => one.leader === one.node && one.voters.includes(one.node));
    if (leader !== undefined)
      this.#voters = members.map(({ node }) => node).filter((node) => leader.voters.includes(node));
    this.#healthy = answers.filter(({ healthy }) => healthy).map(({ node }) => node);
  }

  /** The clients of all voters, also of those that are down. */
  listVoters(): readonly KvTarget[] {
    return this.#voters.map((node) => this.#findTarget(node));
  }

  /** The clients of the healthy voters, or of all voters if none is known to be healthy. */
  listServing(): readonly KvTarget[] {
    const serving = this.listVoters().filter(({ member }) => this.#healthy.includes(member));
    return serving.length === 0 ? this.listVoters() : serving;
  }

  /** The current access to single keys. */
  get access(): KeyAccess {
    const deadlineMs = requestMs + travelMs(this.#connection);
    return { targets: this.listServing(), clock: processClock, deadlineMs };
  }

  #findTarget(node: string): KvTarget {
    const target = this.#targets.get(node) ?? this.#workload.target(node, this.#connection);
    this.#targets.set(node, target);
    return target;
  }
}
