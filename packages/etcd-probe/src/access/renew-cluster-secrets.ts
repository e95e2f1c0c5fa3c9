import { X509Certificate } from 'node:crypto';
import { usesAuthority } from './grant.js';
import { listGrants } from './grants.js';
import {
  accessAuthority,
  type OperatorSecrets,
  prepareAuthorities,
  settleAuthorities,
} from '../secrets/access-authority.js';
import {
  type KeyStores,
  pruneAuthorities,
  type RenewalStage,
  type SecretSet,
  type Validity,
} from '@moult/member-probe/internal/certificates';
import { etcdSecretNames, type NamedNode, generateEtcdSecrets } from '../secrets/new-etcd-secrets.js';
import { certificatesIn } from '../secrets/pem.js';
import { type RenewableSecrets, writeRenewalStage } from '../secrets/renew-etcd-secrets.js';

/** Writes one stage of a certificate rotation, like `writeRenewalStage`, and keeps applications' certificates valid until they expire. */
export async function renewClusterSecrets(
  stores: { readonly nodes: RenewableSecrets; readonly operators: OperatorSecrets | undefined },
  step: { readonly from: RenewalStage | null; readonly to: RenewalStage | null },
  {
    nodes,
    now,
    validity,
    keys = stores,
  }: {
    readonly nodes: readonly NamedNode[];
    readonly now: number;
    readonly validity: Validity;
    readonly keys?: KeyStores | undefined;
  },
): Promise<'changed' | 'unchanged'> {
  const { operators } = stores;
  const make = async (): Promise<SecretSet> => {
    if (operators === undefined) {
      await refuseForgotten(stores.nodes);
      return generateEtcdSecrets({ nodes, validity, keys });
    }
    const issued = await listGrants(operators);
    const isUsed = (authority: string): boolean => issued.some((one) => usesAuthority(one, authority, now));
    return generateEtcdSecrets({
      nodes,
      validity,
      keys,
      applications: await prepareAuthorities(operators, { validity, isUsed }),
    });
  };
  const inUse = await writeRenewalStage(stores.nodes, { nodes, make }, step);
  if (step.to !== null) return inUse;
  await pruneAuthorities(keys, etcdSecretNames.peerAuthority);
  await pruneAuthorities(keys, etcdSecretNames.clientAuthority);
  if (operators !== undefined) await settleAuthorities(stores.nodes, operators);
  return inUse;
}

/** Refuses a rotation without the key of the applications' CA, because members and applications would then reject each other's certificates. */
async function refuseForgotten(nodes: RenewableSecrets): Promise<void> {
  const { clientAuthority } = etcdSecretNames;
  const trusted = certificatesIn((await nodes.read([clientAuthority])).get(clientAuthority) ?? '');
  if (!trusted.some((one) => new X509Certificate(one).subject === `CN=${accessAuthority}`)) return;
  throw new Error(
    'applications have certificates, and the key of their CA cannot be read: you need the permissions that the command policy prints',
  );
}
