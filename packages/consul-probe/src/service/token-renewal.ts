import { consulAccess } from '../access/consul-access.js';
import { placeOf } from './access-place.js';
import { openOperatorSecrets, renewServerCertificates } from './server-certificates.js';
import type { RotationContext, Rotation } from '@moult/service';

/** The stage of a credential rotation at which servers use the new certificates and tokens, and still accept the old ones. */
const stage = 'new-tokens';

/** The last stage of the gossip key rotation. */
const before = 'new-key';

/**
 * Extends the gossip key rotation to the server certificates and, if ACLs are enforced, to the tokens: Moult's, the server agents', the operators' and
 * the initial management token. Every server is replaced, because it reads its certificate at startup and recreates the initial management token for as
 * long as that is in its configuration.
 */
export function withTokens(gossip: Rotation): Rotation {
  return {
    ...gossip,
    check: async (secrets, step, place) => {
      // Safety rule: a caller who cannot see which applications have access changes no gossip key.
      await openOperatorSecrets(secrets, place);
      await gossip.check?.(secrets, step, place);
    },
    next: (from, direction) => {
      if (from === stage) return direction === 'forward' ? null : before;
      return from === before && direction === 'forward' ? stage : gossip.next(from, direction);
    },
    write: async (secrets, { from, to }, place) => {
      const isAsked = (await consulAccess.readMode(secrets)) === 'deny';
      if (to === stage) {
        await renewServerCertificates(secrets, place);
        if (isAsked) await consulAccess.storeTokens(await openTokens(secrets, place), 'new');
        return 'changed';
      }
      // A rollback does not restore the old server certificates, because the new ones are signed by the same CA and remain valid.
      if (from === stage && to !== null)
        return isAsked ? consulAccess.storeTokens(await openTokens(secrets, place), 'old') : 'unchanged';
      const written = await gossip.write(secrets, { from: from === stage ? before : from, to }, place);
      if (to === null && isAsked) await consulAccess.settleTokens(await openTokens(secrets, place));
      return written;
    },
    says: (at) =>
      at === stage
        ? 'the new certificates and tokens are in use, and the old ones are still accepted'
        : gossip.says(at),
  };
}

async function openTokens(
  secrets: Parameters<Rotation['write']>[0],
  place: RotationContext,
): Promise<ReturnType<typeof placeOf>> {
  const { description, reach, now } = place;
  return placeOf({ description, reach, secrets, operators: await openOperatorSecrets(secrets, place), now });
}
