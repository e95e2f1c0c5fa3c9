import type { ConsulKeyring } from '../client/keyring.js';
import { expect, test } from 'vitest';
import { type Gossip, nextGossipStage, readRotationKeyring, writeGossipStage } from './gossip-renewal.js';
import type { RotationStep } from '@moult/service';

/** A fake agent: its installed keys and its primary key. */
interface Agent {
  readonly keys: Set<string>;
  sends: string;
}

const old = 'b2xk';

/** A fake cluster of agents with its parameter store. The process is killed at the nth write to either. */
class Cluster {
  readonly agents: Agent[] = [1, 2, 3, 4].map(() => ({ keys: new Set([old]), sends: old }));
  readonly kept: Map<string, string> = new Map([['gossip-key', old]]);
  /** The pairs of agents that could not decrypt each other's messages after some write. */
  readonly deaf: string[] = [];
  changes = 0;
  killedAt = Infinity;
  #kill: () => void = () => undefined;
  readonly killed: Promise<'killed'> = new Promise((resolve) => {
    this.#kill = () => resolve('killed');
  });

  /** Adds an agent that boots with only the stored key. */
  join(): void {
    const key = this.kept.get('gossip-key') ?? '';
    this.agents.push({ keys: new Set([key]), sends: key });
  }

  readonly secrets: Parameters<typeof writeGossipStage>[0] = {
    list: () => Promise.resolve([...this.kept.keys()]),
    read: (names) => Promise.resolve(new Map(names.map((name) => [name, this.kept.get(name) ?? '']))),
    replace: (name, value) => this.#change(() => void this.kept.set(name, value)),
    delete: (names) => this.#change(() => names.forEach((name) => this.kept.delete(name))),
  };

  get gossip(): Gossip {
    const keyring: ConsulKeyring = {
      rings: () => {
        const count = (key: string): number => this.agents.filter(({ keys }) => keys.has(key)).length;
        const known = new Set(this.agents.flatMap(({ keys }) => [...keys]));
        const keys = new Map([...known].map((key) => [key, count(key)]));
        return Promise.resolve([{ name: 'LAN of prod', agents: this.agents.length, keys }]);
      },
      install: (key) => this.#change(() => this.agents.forEach(({ keys }) => keys.add(key))),
      use: (key) => this.#change(() => this.agents.forEach((one) => (one.sends = key))),
      remove: (key) => this.#change(() => this.agents.forEach(({ keys }) => keys.delete(key))),
    };
    return { keyrings: [keyring, keyring], joinsWithinMs: 0 };
  }

  async #change(does: () => void): Promise<void> {
    await Promise.resolve();
    does();
    this.changes += 1;
    for (const one of this.agents) {
      for (const other of this.agents) if (!other.keys.has(one.sends)) this.deaf.push(String(this.changes));
    }
    if (this.changes !== this.killedAt) return;
    this.#kill();
    // Never resolves, like a call in a killed process.
    await new Promise(() => undefined);
  }
}

async function renew(
  cluster: Cluster,
  { from, to }: RotationStep = { from: null, to: nextGossipStage(null, 'forward') },
  direction: 'forward' | 'back' = 'forward',
): Promise<RotationStep | null> {
  for (let step = { from, to }; ; step = { from: step.to, to: nextGossipStage(step.to, direction) }) {
    const written = writeGossipStage(cluster.secrets, step, cluster.gossip);
    const killed = cluster.killedAt === Infinity ? [] : [cluster.killed];
    if ((await Promise.race([written, ...killed])) === 'killed') return step;
    if (step.to === null) return null;
  }
}

test('after a kill at any write, the next attempt completes the gossip key rotation, and all agents can always communicate', async () => {
  const whole = new Cluster();
  expect(await renew(whole)).toBeNull();
  expect(whole.changes).toBeGreaterThan(10);
  for (let killedAt = 1; killedAt <= whole.changes; killedAt += 1) {
    for (const direction of ['forward', 'back'] as const) {
      const cluster = new Cluster();
      cluster.killedAt = killedAt;
      const stopped = await renew(cluster);
      if (stopped === null) throw new Error('it was to be killed');
      cluster.killedAt = Infinity;
      expect(await renew(cluster, stopped, direction)).toBeNull();
      const where = `killed at change ${String(killedAt)}, then ${direction}`;
      expect(cluster.deaf, where).toEqual([]);
      expect([...cluster.kept.keys()], where).toEqual(['gossip-key']);
      const key = cluster.kept.get('gossip-key') ?? '';
      for (const agent of cluster.agents) expect(agent, where).toEqual({ keys: new Set([key]), sends: key });
      if (direction === 'forward') expect(key, where).not.toBe(old);
    }
  }
});

// Safety rule: an agent that read the old gossip key just before it was replaced in SSM must still be able to join.
test('an agent that joins with the old key gets the new one before that becomes primary', async () => {
  const cluster = new Cluster();
  await writeGossipStage(cluster.secrets, { from: null, to: 'both-keys' }, cluster.gossip);
  const { secrets } = cluster;
  const late = {
    ...secrets,
    replace: async (name: string, value: string) => {
      if (name === 'gossip-key') cluster.join();
      await secrets.replace(name, value);
    },
  };
  await writeGossipStage(late, { from: 'both-keys', to: 'new-key' }, cluster.gossip);
  expect(cluster.agents).toHaveLength(5);
  const key = cluster.kept.get('gossip-key') ?? '';
  for (const { keys, sends } of cluster.agents) expect([sends, keys.has(key)]).toEqual([key, true]);
});

test('an agent that starts from an issued keyring can communicate at every later stage, and loses the old key in the next rotation', async () => {
  const cluster = new Cluster();
  expect(await readRotationKeyring(cluster.secrets)).toBeNull();
  await writeGossipStage(cluster.secrets, { from: null, to: 'both-keys' }, cluster.gossip);
  const keyring = (await readRotationKeyring(cluster.secrets)) ?? [];
  const start = () => cluster.agents.push({ keys: new Set(keyring), sends: keyring[0] ?? '' });
  start();
  await renew(cluster, { from: 'both-keys', to: 'new-key' });
  start();
  await renew(cluster);
  expect(cluster.deaf).toEqual([]);
  expect(cluster.agents.map(({ keys }) => keys.size)).toEqual([1, 1, 1, 1, 1, 1]);
});

test('an agent that returns with the old primary key before that is removed gets the new one', async () => {
  const cluster = new Cluster();
  await writeGossipStage(cluster.secrets, { from: null, to: 'both-keys' }, cluster.gossip);
  const away = cluster.agents.splice(0, 1);
  await writeGossipStage(cluster.secrets, { from: 'both-keys', to: 'new-key' }, cluster.gossip);
  cluster.agents.push(...away);
  await writeGossipStage(cluster.secrets, { from: 'new-key', to: null }, cluster.gossip);
  expect(cluster.deaf).toEqual([]);
});
