import { CommandFailed, type Reason, type SecurityFeature } from '@moult/service';
import { provisioningOf } from '../release/cluster-release.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { allowedOperatorSecrets, nodeSecrets } from '../stack/cluster-secrets.js';

const refusals: Readonly<Record<SecurityFeature, { reason: Reason; uses: string; otherwise: string }>> = {
  authentication: {
    reason: 'image-lacks-tokens',
    uses: 'ask for a token',
    otherwise: 'it would allow access without one',
  },
  'rpc-tls': { reason: 'image-lacks-rpc-tls', uses: 'use TLS for RPC', otherwise: 'they would refuse it' },
};

/**
 * Refuses a release whose image lacks the authentication or encryption that the cluster uses.
 * @throws {CommandFailed} (4)
 */
export async function refuseWeakerAccess(session: ClusterSession): Promise<void> {
  const { release, typed } = session;
  const [feature] =
    (await provisioningOf(release).missingFeatures?.(
      nodeSecrets(session),
      await allowedOperatorSecrets(session),
    )) ?? [];
  if (feature === undefined) return;
  const { reason, uses, otherwise } = refusals[feature];
  const because = `Members of this cluster ${uses}, which the image of ${release.name} does not support: ${otherwise}.`;
  throw CommandFailed.of(reason, 4, because, typed.other('status'));
}
