import { consulAccess } from '../access/consul-access.js';
import { placeOf } from './consul-access.js';
import { operatorsOf, renewServerCertificates } from './server-certificates.js';
import type { RotationContext, Rotation } from '@moult/service';

/** Every server reads the new certificates and tokens, and the old ones are still accepted. */
const stage = 'new-tokens';

/** The last stage of the gossip key's own renewal. */
const before = 'new-key';

/**
 * Renews the servers' certificates once the gossip key is renewed, and the tokens of a cluster that asks for them: Moult's own, those of the
 * servers' agents, of people who look, and of the first leader. Every server is replaced in between: it reads its certificate when it starts,
 * and makes the first leader's token again as long as it knows it.
 */
export function withTokens(gossip: Rotation): Rotation {
  return {
    next: (from, direction) => {
      if (from === stage) return direction === 'forward' ? null : before;
      return from === before && direction === 'forward' ? stage : gossip.next(from, direction);
    },
    write: async (secrets, { from, to }, place) => {
      const isAsked = (await consulAccess.readMode(secrets)) === 'deny';
      if (to === stage) {
        await renewServerCertificates(secrets, place);
        if (isAsked) await consulAccess.storeTokens(await tokensOf(secrets, place), 'new');
        return 'changed';
      }
      // The new certificates are of the same authority as the old ones: there is no way back from them.
      if (from === stage && to !== null)
        return isAsked ? consulAccess.storeTokens(await tokensOf(secrets, place), 'old') : 'unchanged';
      const written = await gossip.write(secrets, { from: from === stage ? before : from, to }, place);
      if (to === null && isAsked) await consulAccess.settleTokens(await tokensOf(secrets, place));
      return written;
    },
    says: (at) =>
      at === stage
        ? 'the new certificates and tokens are in use, and the old ones are still accepted'
        : gossip.says(at),
  };
}

async function tokensOf(
  secrets: Parameters<Rotation['write']>[0],
  place: RotationContext,
): Promise<ReturnType<typeof placeOf>> {
  const { description, reach, now } = place;
  return placeOf({ description, reach, secrets, operators: await operatorsOf(secrets, place), now });
}
