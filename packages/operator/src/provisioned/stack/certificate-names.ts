import { type ClusterDescription, type ClusterSpec, planAddresses } from '@moult/cluster-stack/internal';
import { openAllowedOperatorSecrets } from '../session/cluster-secrets.js';
import { type AccountSession, secretsOf } from '../session/cluster-session.js';

/**
 * Issues the certificates that a change of `network.certificateNames` needs, by secret name. Stores nothing. Call it under the lease.
 * @throws {CommandFailed} (4) if the CA's key is not available.
 */
export async function issueRenamedCertificates(
  session: AccountSession,
  existing: ClusterDescription | null,
  spec: ClusterSpec,
): Promise<ReadonlyMap<string, string>> {
  const support = session.release.service.provisioning?.certificates;
  const { certificateNames = [] } = spec;
  const hadNames = existing?.nodes.some((node) => node.certificateNames !== undefined) ?? false;
  if (support?.issueForNames === undefined || (certificateNames.length === 0 && !hadNames)) return new Map();
  const stores = secretsOf(session);
  return support.issueForNames(
    { nodes: stores.nodes, operators: await openAllowedOperatorSecrets(stores) },
    planAddresses(spec).nodes.map((node) => ({ ...node, certificateNames })),
  );
}
