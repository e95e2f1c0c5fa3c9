import { setTimeout as sleep } from 'node:timers/promises';
import { type SecretStore, poll, CommandFailed, type RotationStep, type Rotation } from '@moult/service';
import { gossipKeyName, newGossipKey } from './gossip-key.js';
import type { ConsulKeyring } from '../client/keyring.js';
import type { GossipMember } from '../client/agent.js';

/** `both-keys`: every agent takes either key, and sends with the old one. `new-key`: it sends with the new one. */
type Stage = 'both-keys' | 'new-key';

const forward: Readonly<Record<string, Stage | null>> = { none: 'both-keys', 'both-keys': 'new-key' };
const back: Readonly<Record<string, Stage | null>> = { 'new-key': 'both-keys' };

/** The stage after one; null before a renewal and after it. Pure and total. */
export const nextGossipStage: Rotation['next'] = (stage, direction) =>
  (direction === 'forward' ? forward : back)[stage ?? 'none'] ?? null;

/** What holds at a stage, in words. */
export function gossipStageSays(stage: string): string {
  const sends = stage === 'new-key' ? 'new' : 'old';
  return `every agent takes the old and the new gossip key, and sends with the ${sends} one`;
}

/** Copies of both keys, kept until the end; no machine reads them. */
const copies = { old: `renewal-old-${gossipKeyName}`, new: `renewal-new-${gossipKeyName}` } as const;

/**
 * An agent that has just read the key from SSM joins within this time (ms): the old key stays in use for so long after it was replaced
 * there, because who comes with it alone can join as long as others send with it. Who comes with the new one joins afterwards.
 */
const joinsWithinMs = 30_000;

/** What the renewal asks of the cluster. */
export interface Gossip {
  /** The keyring through each server: one that sees no other server over the WAN has a ring of its own there. */
  readonly keyrings: readonly ConsulKeyring[];
  members(): Promise<readonly GossipMember[]>;
  /** How long after a change in SSM the old key stays in use (ms); half a minute unless given. */
  readonly joinsWithinMs?: number;
}

type Secrets = Pick<SecretStore, 'list' | 'read' | 'replace' | 'delete'>;

/**
 * Takes the renewal of a gossip key one stage further, with Consul's own steps: install, use, remove. Every agent has followed one before
 * the next begins. No machine has to be replaced.
 */
export async function writeGossipStage(
  secrets: Secrets,
  { from, to }: RotationStep,
  gossip: Gossip,
): Promise<void> {
  await refuseAbsent(gossip);
  if (to === null) return removeOther(secrets, gossip);
  if (from === null) return install(gossip, await newKey(secrets));
  const name = to === 'new-key' ? copies.new : copies.old;
  const key = (await secrets.read([name])).get(name) ?? '';
  await install(gossip, key);
  await secrets.replace(gossipKeyName, key);
  await sleep(gossip.joinsWithinMs ?? joinsWithinMs);
  // Who has joined meanwhile has the key that it came with, and no other.
  await install(gossip, key);
  for (const keyring of gossip.keyrings) await keyring.use(key);
}

/** An agent that is away keeps its old key, and would not find the cluster when it comes back. */
async function refuseAbsent(gossip: Gossip): Promise<void> {
  const away = (await gossip.members()).filter(({ status }) => status === 'failed').map(({ name }) => name);
  if (away.length === 0) return;
  throw CommandFailed.of(
    'agent-unreachable',
    4,
    `${away.join(', ')} would not hear of the new gossip key: start the agent again, or, if its machine is gone, type on a server: consul force-leave ${away[0] ?? ''}`,
  );
}

/** The new key, made once: a renewal that was killed goes on with the one that some agents have already. */
async function newKey(secrets: Secrets): Promise<string> {
  const current = (await secrets.read([gossipKeyName])).get(gossipKeyName) ?? '';
  if ((await secrets.list()).includes(copies.new)) {
    const known = (await secrets.read([copies.new])).get(copies.new);
    if (known !== undefined && known !== current) return known;
  }
  const key = newGossipKey();
  await secrets.replace(copies.old, current);
  await secrets.replace(copies.new, key);
  return key;
}

/** Gives every agent a key, until all that are alive have it. */
async function install({ keyrings }: Gossip, key: string): Promise<void> {
  for (const keyring of keyrings) {
    await poll(
      async (signal) => {
        await keyring.install(key, { signal });
        const lacking = (await keyring.rings({ signal })).filter(
          ({ agents, keys }) => (keys.get(key) ?? 0) < agents,
        );
        if (lacking.length === 0) return { kind: 'done', value: undefined };
        return {
          kind: 'not-yet',
          because: `not every agent has it: ${lacking.map(({ name }) => name).join(', ')}`,
        };
      },
      { what: 'every agent to take the gossip key', everyMs: 1_000, deadlineMs: 120_000 },
    );
  }
}

/** Takes the key away that is not in use, and then the copies. */
async function removeOther(secrets: Secrets, { keyrings }: Gossip): Promise<void> {
  const names = (await secrets.list()).filter((name) => name === copies.old || name === copies.new);
  const current = (await secrets.read([gossipKeyName])).get(gossipKeyName);
  for (const key of (await secrets.read(names)).values()) {
    if (key !== current) for (const keyring of keyrings) await keyring.remove(key);
  }
  await secrets.delete(names);
}
