import type { ClusterSession } from '../session/cluster-session.js';
import { CommandFailed, type Reason } from '@moult/service';
import { allowedOperatorSecrets, nodeSecrets } from '../stack/cluster-secrets.js';

/**
 * Refuses a release whose image does not ask for the tokens that the cluster asks for, or does not use the TLS that its members use.
 * @throws {CommandFailed} (4)
 */
export async function refuseWeakerAccess(session: ClusterSession): Promise<void> {
  const { name, service } = session.release;
  const secrets = nodeSecrets(session);
  const refuse = (reason: Reason, because: string): never => {
    throw CommandFailed.of(reason, 4, because, session.typed.other('status'));
  };
  if (
    service.letsEverybodyIn !== undefined &&
    (await service.letsEverybodyIn(secrets, await allowedOperatorSecrets(session)))
  )
    refuse(
      'image-lacks-tokens',
      `Members of this cluster ask for a token, which the image of ${name} does not support: it would allow access without one.`,
    );
  if ((await service.callsWithoutTls?.(secrets)) ?? false)
    refuse(
      'image-lacks-rpc-tls',
      `Members of this cluster use TLS for RPC, which the image of ${name} does not support: they would refuse it.`,
    );
}
