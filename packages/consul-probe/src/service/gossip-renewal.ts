import { setTimeout as sleep } from 'node:timers/promises';
import { type SecretStore, poll, type RotationStep, type Rotation } from '@moult/service';
import { gossipKeyName, newGossipKey } from './gossip-key.js';
import type { ConsulKeyring } from '../client/keyring.js';

/** `both-keys`: every agent accepts both keys and encrypts with the old one. `new-key`: it encrypts with the new one. */
type Stage = 'both-keys' | 'new-key';

const forward: Readonly<Record<string, Stage | null>> = { none: 'both-keys', 'both-keys': 'new-key' };
const back: Readonly<Record<string, Stage | null>> = { 'new-key': 'both-keys' };

/** Returns the next stage of a gossip key rotation; null is the state before and after a rotation. Pure and total. */
export const nextGossipStage: Rotation['next'] = (stage, direction) =>
  (direction === 'forward' ? forward : back)[stage ?? 'none'] ?? null;

/** Describes a stage of the gossip key rotation for the operator. */
export function gossipStageSays(stage: string): string {
  const sends = stage === 'new-key' ? 'new' : 'old';
  return `every running agent accepts the old and the new gossip key, and encrypts with the ${sends} one`;
}

/** The names of the secrets that keep the old and the new gossip key until the rotation ends. Instances do not read them. */
const copies = { old: `renewal-old-${gossipKeyName}`, new: `renewal-new-${gossipKeyName}` } as const;

/**
 * How long (ms) the old gossip key stays primary after it is replaced in SSM. An agent that has just read the old key joins within this
 * time, which works only while the others still encrypt with it. An agent with the new key joins afterwards.
 */
const joinsWithinMs = 30_000;

/** The cluster operations that the rotation needs. */
export interface Gossip {
  /** The keyring of each server. A server without WAN peers has its own WAN keyring. */
  readonly keyrings: readonly ConsulKeyring[];
  /** How long the old key stays primary after the change in SSM (ms). Default: 30 s. */
  readonly joinsWithinMs?: number;
}

type Secrets = Pick<SecretStore, 'list' | 'read' | 'replace' | 'delete'>;

/**
 * Advances a gossip key rotation by one stage, with Consul's steps install, use and remove. Every agent completes a step before the next begins. No
 * instance is replaced.
 */
export async function writeGossipStage(
  secrets: Secrets,
  { from, to }: RotationStep,
  gossip: Gossip,
): Promise<void> {
  if (to === null) return removeOthers(secrets, gossip);
  if (from === null) return install(gossip, await ensureNewKey(secrets));
  const name = to === 'new-key' ? copies.new : copies.old;
  const key = (await secrets.read([name])).get(name) ?? '';
  await install(gossip, key);
  await secrets.replace(gossipKeyName, key);
  await sleep(gossip.joinsWithinMs ?? joinsWithinMs);
  await use(gossip, key);
}

/** Makes a key the primary one. It installs the key again, because agents that have joined since have only the keys that they started with. */
async function use(gossip: Gossip, key: string): Promise<void> {
  await install(gossip, key);
  for (const keyring of gossip.keyrings) await keyring.use(key);
}

/**
 * The keyring for an agent that starts during a rotation, with the new key first. An agent encrypts with its first key, so this one joins at
 * every stage, and after the rotation. Null if no rotation is in progress.
 */
export async function readRotationKeyring(
  secrets: Pick<Secrets, 'list' | 'read'>,
): Promise<readonly string[] | null> {
  const names = [copies.new, copies.old];
  const present = await secrets.list();
  if (!names.every((name) => present.includes(name))) return null;
  const keys = await secrets.read(names);
  return names.map((name) => keys.get(name) ?? '');
}

/** Generates the new key once: a resumed rotation reuses it, because some agents may already have it. */
async function ensureNewKey(secrets: Secrets): Promise<string> {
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

/** Installs a key, retrying until every live agent has it. */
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
          because: `these agents lack the key: ${lacking.map(({ name }) => name).join(', ')}`,
        };
      },
      { what: 'every agent to install the gossip key', everyMs: 1_000, deadlineMs: 120_000 },
    );
  }
}

/**
 * Ends a gossip key rotation: removes all other keys from Consul's keyrings, then deletes the stored copies. An agent that has returned
 * since may still encrypt with the other key, and one that started from an issued keyring has a key of an earlier rotation.
 */
async function removeOthers(secrets: Secrets, gossip: Gossip): Promise<void> {
  const current = (await secrets.read([gossipKeyName])).get(gossipKeyName) ?? '';
  await use(gossip, current);
  for (const keyring of gossip.keyrings) {
    const installed = new Set((await keyring.rings()).flatMap(({ keys }) => [...keys.keys()]));
    for (const key of installed) if (key !== current) await keyring.remove(key);
  }
  await secrets.delete((await secrets.list()).filter((name) => name === copies.old || name === copies.new));
}
