import {
  type OperatorSecrets,
  operatorSecretNames,
  trustAccessAuthority,
} from '../secrets/access-authority.js';
import { readAuthority } from '@moult/member-probe/certificates';
import { ensureEtcdSecrets, isNewSet, type SecretStore } from '../secrets/ensure-etcd-secrets.js';
import { etcdSecretNames, type EtcdSecretsSpec, operatorSubject } from '../secrets/new-etcd-secrets.js';
import { newPassword } from '../secrets/passwords.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';

/** What is made for a cluster. */
interface ClusterSecretsSpec extends Pick<EtcdSecretsSpec, 'nodes' | 'validity'> {
  /** Whether a new cluster requires authentication. An existing one is unchanged. */
  readonly login: 'wanted' | 'not-wanted';
}

/** Where the secrets of a cluster are. */
interface Stores {
  readonly nodes: SecretStore & RenewableSecrets;
  readonly operators: OperatorSecrets;
}

const { authorities, rootPassword } = operatorSecretNames;
const { operator } = etcdSecretNames;

/** Makes sure that a cluster has its secrets, and an authority for applications that its nodes trust once they start anew. */
export async function ensureClusterSecrets(
  stores: Stores,
  { login, ...spec }: ClusterSecretsSpec,
): Promise<void> {
  const { nodes, operators } = stores;
  const [present, known] = [await nodes.list(), await operators.list()];
  // The CA is created last, so a cluster that has one is not new, even if all certificates were removed to get new ones.
  const isNew = isNewSet(present) && !known.includes(authorities);
  if (isNew && login === 'wanted') await operators.ensure(rootPassword, newPassword);
  const isLost = !isNewSet(present) && !present.includes(operator);
  if (isLost && known.includes(rootPassword) && known.includes(authorities)) await signOperator(stores, spec);
  await ensureEtcdSecrets(nodes, spec);
  await trustAccessAuthority(nodes, operators, spec.validity);
}

/** Where members ask for a login, they refuse an operator whose certificate has a common name, as a server's has. */
async function signOperator(
  { nodes, operators }: Stores,
  { validity }: Pick<ClusterSecretsSpec, 'validity'>,
): Promise<void> {
  const signing = await readAuthority((await operators.read([authorities])).get(authorities) ?? '');
  const own = await signing.issue(operatorSubject, { ...validity, notAfter: signing.notAfter });
  await nodes.ensure(operator, () => own);
}
