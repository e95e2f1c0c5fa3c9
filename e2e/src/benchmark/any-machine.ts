import { setTimeout as sleep } from 'node:timers/promises';
import { SshPool } from '@moult/aws';
import { listClusterInstances, type HostKey, type Pins, type SshSession } from '@moult/aws/internal';
import { type ClusterConnection, requireCapability } from '@moult/service';
import type { Procedure } from './nodes.js';

/** Polling interval for new instances, and the timeout of each SSH attempt (ms). */
const everyMs = 500;

/**
 * Connects to a node's member on whichever of the node's instances it runs. The usual route follows the volume attachment, which EC2
 * reports up to seconds late, and that delay would count as downtime. So every instance gets an SSH session as soon as it has booted.
 */
export async function onAnyMachine({
  session,
  description,
  reach,
  privateKey,
}: Pick<Procedure, 'description' | 'privateKey' | 'reach' | 'session'>): Promise<
  ClusterConnection & AsyncDisposable
> {
  const { ec2Reads } = session.clients;
  const pool = new SshPool({
    ec2Reads,
    pins: pinsInMemory(),
    login: {
      user: requireCapability(session.release.service, 'provisioning').loginUser,
      auth: { kind: 'key', privateKey },
    },
    hostOf: ({ privateAddress }) => privateAddress,
  });
  let open: readonly { readonly node: string | undefined; readonly ssh: SshSession }[] = [];
  const observe = async (limitMs: number): Promise<void> => {
    const all = await listClusterInstances(ec2Reads, description);
    const alive = all.filter(({ state }) => state === 'pending' || state === 'running');
    pool.keepOnly(alive.map(({ id }) => id));
    const tried = await Promise.allSettled(
      alive.map(async ({ id, node }) => ({ node, ssh: await pool.open(id, limitMs) })),
    );
    open = tried.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  };
  await observe(60_000);
  const ended = new AbortController();
  const observing = (async () => {
    while (!ended.signal.aborted) await Promise.all([observe(everyMs), sleep(everyMs)]);
  })();
  // Avoid an unhandled rejection from the background polling for new instances. Its error is thrown when the connection is disposed.
  observing.catch(() => undefined);
  return {
    ...reach,
    forward: (node, port) =>
      Promise.resolve(() =>
        Promise.any(open.filter((one) => one.node === node).map(({ ssh }) => ssh.forward('127.0.0.1', port))),
      ),
    async [Symbol.asyncDispose]() {
      ended.abort();
      await observing.finally(() => pool[Symbol.asyncDispose]());
    },
  };
}

function pinsInMemory(): Pins {
  const pinned = new Map<string, readonly HostKey[]>();
  return {
    keysOf: (instance) => Promise.resolve(pinned.get(instance) ?? null),
    pin: (instance, keys) => {
      pinned.set(instance, keys);
      return Promise.resolve(keys);
    },
  };
}
