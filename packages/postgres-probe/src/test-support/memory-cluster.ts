import { MemberSilent } from '@moult/member-probe';
import type { Subject } from '@moult/rolling-upgrade/conformance';
import type { PostgresClient } from '../client/client.js';
import type { MemberFacts } from '../gather/observation.js';
import { fakeCluster } from './fake-cluster.js';
import { factsOf } from './observations.js';

const nodes = ['pg-1', 'pg-2', 'pg-3'];

/** Three members that elect, follow and lag as real ones do. */
class Members {
  readonly away = new Set<string>();
  readonly frozen = new Set<string>();
  readonly wrongWays = new Map<string, string>();
  /** Each member's replay lag, in WAL pages. */
  readonly behind = new Map<string, number>();
  #leader = 'pg-1';
  #timeline = 2;

  lead(to: string): void {
    this.#leader = to;
    this.#timeline += 1;
  }

  /** Elects a new primary if the current one is down and a quorum remains. */
  settle(): void {
    const up = this.#up();
    if (this.#hasQuorum() && !up.includes(this.#leader)) this.lead(up[0] ?? '');
  }

  facts(name: string): MemberFacts {
    const isLeading = name === this.#leader && this.#hasQuorum();
    const like = factsOf(isLeading ? 'pg-1' : 'pg-2');
    const [timeline, sender] = [this.#timeline, `${this.#leader}:5432`];
    const receiver = { status: 'streaming', timeline, sender, received: 0, silentMs: 20 };
    return {
      ...like,
      patroni: { ...like.patroni, name, unlocked: !this.#hasQuorum() },
      members: nodes.map((node) => ({
        name: node,
        role: node === this.#leader ? 'leader' : 'sync_standby',
        state: 'running',
        address: `${node}:5432`,
        mayLead: true,
      })),
      database: {
        ...like.database,
        timeline,
        recovering: !isLeading,
        position: like.database.position - (this.behind.get(name) ?? 0) * 8_192,
        receiver: isLeading || !this.#hasQuorum() ? null : receiver,
      },
    };
  }

  /** Simulates a connection: a stopped member refuses it, and a frozen one never responds. */
  async reached(name: string, question: string, signal: AbortSignal | undefined): Promise<void> {
    if (this.away.has(name)) throw new MemberSilent({ member: name, question }, 'connection', 0, null);
    if (!this.frozen.has(name)) return;
    await new Promise((_, reject) => {
      signal?.addEventListener('abort', () => reject(signal.reason as Error));
    });
  }

  #up(): readonly string[] {
    return nodes.filter((node) => !this.away.has(node) && !this.frozen.has(node));
  }

  #hasQuorum(): boolean {
    return this.#up().length > nodes.length / 2;
  }
}

/** A cluster in memory, for the conformance suite. */
export function memoryCluster(): Subject {
  const members = new Members();
  const client = (node: string): Partial<PostgresClient> => {
    const name = members.wrongWays.get(node) ?? node;
    return {
      status: async (more) => {
        await members.reached(name, 'status', more?.signal);
        return members.facts(name).database;
      },
      patroni: async (more) => {
        await members.reached(name, 'patroni', more?.signal);
        return members.facts(name).patroni;
      },
      switchOver: ({ to }) => {
        members.lead(to);
        return Promise.resolve();
      },
    };
  };
  const { driver } = fakeCluster({ facts: (name) => members.facts(name), client, now: Date.now });
  const { away, frozen, wrongWays, behind } = members;
  return {
    driver,
    nodes,
    stop: (node) => soon(() => away.add(node)),
    start: (node) => soon(() => away.delete(node)),
    freeze: (node) => soon(() => frozen.add(node)),
    thaw: (node) => soon(() => frozen.delete(node)),
    misroute: (node, to) => soon(() => (to === null ? wrongWays.delete(node) : wrongWays.set(node, to))),
    holdBack: (node, entries) => soon(() => behind.set(node, entries)),
    wait: () => soon(() => members.settle()),
    now: Date.now,
    settleMs: 1,
  };
}

function soon(act: () => unknown): Promise<void> {
  act();
  return Promise.resolve();
}
