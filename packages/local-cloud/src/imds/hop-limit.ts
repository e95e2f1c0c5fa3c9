import { addRule, removeRules } from '../machines/firewall.js';

/**
 * Enforces `httpPutResponseHopLimit`, which EC2 sets as the IP TTL of token responses so that they do not reach a container one hop
 * further. Node cannot set a socket's TTL, so a mangle rule per caller does. The rule then covers all responses to that caller, which makes
 * no difference to a token holder.
 */
export interface HopLimits {
  /** Resolves once responses to this address have this TTL. */
  enforce(address: string, hops: number): Promise<void>;
}

/** Creates the hop limits for the metadata service at `port` on a bridge. `comment` marks the rules for removal with the bridge. */
export function createHopLimits(bridge: string, port: number, comment: string): HopLimits {
  const inForce = new Map<string, { readonly hops: number; readonly done: Promise<void> }>();

  const change = async (address: string, hops: number, before: Promise<void> | undefined): Promise<void> => {
    await before?.catch(() => undefined);
    if (before) await removeRules(comment, ['TTL', `${address}/32`]);
    const to = ['-o', bridge, '-p', 'tcp', '--sport', String(port), '-d', address];
    // The TTL rule skips SYN packets, so that a distant caller can still connect to the metadata service after its hop limit is raised.
    const data = ['!', '--tcp-flags', 'SYN', 'SYN'];
    const match = [...to, ...data, '-j', 'TTL', '--ttl-set', String(hops)];
    await addRule({ table: 'mangle', chain: 'POSTROUTING', match, place: 'last' }, comment);
  };

  return {
    enforce: async (address, hops) => {
      const now = inForce.get(address);
      if (now?.hops === hops) return now.done;
      const done = change(address, hops, now?.done);
      inForce.set(address, { hops, done });
      await done.catch((error: unknown) => {
        inForce.delete(address);
        throw error;
      });
    },
  };
}
