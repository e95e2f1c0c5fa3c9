import type { ObservedMember, ReplicaGroup, ObservedService } from '../model/observation.js';
import { quorumOf } from '../model/quorum.js';
import type { NodeSpec } from '../model/release.js';
import { done, type Outcome } from '../perform/outcome.js';
import type { SimCloud } from './sim-cloud.js';
import type { SimService } from './sim-service.js';
import type { Timeline } from './timeline.js';

/** Peers report a restarted member as up after this long (ms), and have delivered the writes that it missed after twice as long. */
const gossipMs = 1_000;

/** A service without a leader. Each node's part of a keyspace is replicated to the nodes that follow it. */
export class SimRing {
  /** Replication factors by keyspace. */
  readonly keyspaces: Map<string, number> = new Map([['orders', 3]]);
  /** For each member, the peers that it always sees as down. */
  readonly blindSpots: Map<string, readonly string[]> = new Map<string, readonly string[]>();
  /** Cluster-wide activity, as the driver reports it. */
  activity: readonly string[] = [];
  /** For each node, the plan that wrote its marker key. */
  readonly #sentinels = new Map<string, string>();
  readonly #upSince = new Map<string, number>();
  readonly #names: readonly string[];
  readonly #service: SimService;
  readonly #cloud: SimCloud;
  readonly #time: Timeline;

  constructor(nodes: readonly NodeSpec[], service: SimService, cloud: SimCloud, time: Timeline) {
    this.#names = nodes.map(({ name }) => name);
    this.#service = service;
    this.#cloud = cloud;
    this.#time = time;
    time.everyTick(() => {
      for (const name of this.#names) {
        if (!service.isUp(name)) this.#upSince.delete(name);
        else if (!this.#upSince.has(name)) this.#upSince.set(name, time.now);
      }
    });
  }

  groups(): readonly ReplicaGroup[] {
    const names = this.#names;
    return [...this.keyspaces].flatMap(([keyspace, factor]) =>
      names.map((_, at) => ({
        name: `keyspace ${keyspace}`,
        members: [...names.slice(at), ...names.slice(0, at)].slice(0, factor),
        needs: quorumOf(factor),
      })),
    );
  }

  /** Whether the node is up, and has been for long enough that its peers send it requests. */
  serves(node: string): boolean {
    return this.#service.isUp(node) && this.#upMs(node) >= gossipMs;
  }

  writeSentinel(plan: string, node: string): Outcome {
    if (!this.#service.isUp(node)) return { kind: 'again', because: 'connection refused' };
    this.#sentinels.set(node, plan);
    return done({ index: this.#time.now });
  }

  /** A sentinel has one replica, so a rebuild does not bring it back. */
  loseSentinel(node: string): void {
    this.#sentinels.delete(node);
  }

  look(nodes: readonly string[]): ObservedService {
    const serving = this.#names.filter((name) => this.serves(name));
    const sick = this.#sickNodes();
    const members = this.#service.look(nodes).members.map((seen) => this.#report(seen, serving, sick));
    const isHeard = members.some(({ answer }) => answer.kind === 'answered');
    return {
      members,
      guard: { kind: 'not-needed' },
      unsafe: this.#service.unsafe,
      ...(isHeard ? { groups: this.groups(), waitsFor: this.activity } : {}),
    };
  }

  #report(
    { node, at, answer }: ObservedMember,
    serving: readonly string[],
    sick: ReadonlySet<string>,
  ): ObservedMember {
    if (answer.kind === 'silent') return { node, at, answer };
    const { version, voters, member = '', problems } = answer;
    const unseen = this.blindSpots.get(node);
    const peers = unseen === undefined ? serving : serving.filter((name) => !unseen.includes(name));
    const sentinelOf = this.#sentinels.get(node);
    const isOwed = this.#upMs(node) < 2 * gossipMs || this.#service.heldBack.has(node);
    return {
      node,
      at,
      answer: {
        kind: 'answered',
        healthy: !sick.has(node) && problems === undefined,
        ...(problems && { problems }),
        version,
        voters,
        member,
        sees: this.serves(node) ? peers : [...peers, node],
        waitsFor: isOwed ? ['its peers hold writes for it'] : [],
        ...(sentinelOf === undefined ? { sentinel: 'missing' } : { sentinel: 'readable', sentinelOf }),
      },
    };
  }

  #sickNodes(): ReadonlySet<string> {
    const { sickImages } = this.#service;
    const serving = [...this.#cloud.machines.values()].filter(({ mounted }) => mounted !== null);
    return new Set(serving.filter(({ root }) => sickImages.has(root?.image ?? '')).map(({ node }) => node));
  }

  #upMs(node: string): number {
    return this.#time.now - (this.#upSince.get(node) ?? this.#time.now);
  }
}
