import { CommandFailed, type Reason, type SecurityFeature } from '@moult/service';
import { requireProvisioning, type DesiredDeployment } from '../release/desired-deployment.js';
import { openAllowedOperatorSecrets } from '../session/cluster-secrets.js';
import type { SecretStores } from '../session/cluster-stores.js';
import type { CommandHints } from '../../messages/command-hints.js';

const refusals: Readonly<Record<SecurityFeature, { reason: Reason; uses: string; otherwise: string }>> = {
  authentication: {
    reason: 'image-lacks-tokens',
    uses: 'require a token',
    otherwise: 'it would allow access without one',
  },
  'rpc-tls': {
    reason: 'image-lacks-rpc-tls',
    uses: 'use TLS for RPC',
    otherwise: 'they would reject its connections',
  },
};

/**
 * Refuses a release whose image lacks the authentication or encryption that the cluster uses.
 * @throws {CommandFailed} (4)
 */
export async function refuseWeakerAccess(
  secrets: SecretStores,
  release: DesiredDeployment,
  hints: CommandHints,
): Promise<void> {
  const [feature] =
    (await requireProvisioning(release).missingFeatures?.(
      secrets.nodes,
      await openAllowedOperatorSecrets(secrets),
    )) ?? [];
  if (feature === undefined) return;
  const { reason, uses, otherwise } = refusals[feature];
  const because = `Members of this cluster ${uses}, which the image of ${release.name} does not support: ${otherwise}.`;
  throw CommandFailed.of(reason, 4, because, hints.other('status'));
}
