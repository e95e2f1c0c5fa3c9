import {
  type OperatorSecrets,
  operatorSecretNames,
  trustAccessAuthority,
} from '../secrets/access-authority.js';
import { readAuthority } from '@moult/member-probe/internal/certificates';
import { ensureEtcdSecrets, isNewSet, type SecretStore } from '../secrets/ensure-etcd-secrets.js';
import { etcdSecretNames, type EtcdSecretsSpec, operatorSubject } from '../secrets/new-etcd-secrets.js';
import { newPassword } from '../secrets/passwords.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';

/** The specification of a cluster's secrets. */
interface ClusterSecretsSpec extends Pick<EtcdSecretsSpec, 'nodes' | 'validity'> {
  /** Whether a new cluster requires authentication. An existing one is unchanged. */
  readonly login: 'wanted' | 'not-wanted';
}

/** The secret stores of a cluster: one for the nodes, and one for operators only. */
interface Stores {
  readonly nodes: SecretStore & RenewableSecrets;
  readonly operators: OperatorSecrets;
}

const { authorities, rootPassword } = operatorSecretNames;
const { operator } = etcdSecretNames;

/** Ensures a cluster's secrets, and a CA for applications that its nodes trust after their next start. */
export async function ensureClusterSecrets(
  stores: Stores,
  { login, ...spec }: ClusterSecretsSpec,
): Promise<void> {
  const { nodes, operators } = stores;
  const [present, known] = [await nodes.list(), await operators.list()];
  // A cluster that has the applications' CA is not new, because that CA is created last. This holds even if all its certificates were
  // deleted to force new ones.
  const isNew = isNewSet(present) && !known.includes(authorities);
  if (isNew && login === 'wanted') await operators.ensure(rootPassword, newPassword);
  const isLost = !isNewSet(present) && !present.includes(operator);
  if (isLost && known.includes(rootPassword) && known.includes(authorities)) await signOperator(stores, spec);
  await ensureEtcdSecrets(nodes, { ...spec, keys: stores });
  await trustAccessAuthority(nodes, operators, spec.validity);
}

/**
 * Issues a new client certificate for the operator. A server's certificate cannot stand in for it: it has a common name, which etcd's JSON
 * gateway rejects when authentication is enabled.
 */
async function signOperator(
  { nodes, operators }: Stores,
  { validity }: Pick<ClusterSecretsSpec, 'validity'>,
): Promise<void> {
  const signing = await readAuthority((await operators.read([authorities])).get(authorities) ?? '');
  const own = await signing.issue(operatorSubject, { ...validity, notAfter: signing.notAfter });
  await nodes.ensure(operator, () => own);
}
