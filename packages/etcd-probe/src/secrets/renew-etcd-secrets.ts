import {
  type RenewableSecrets,
  type RenewalStage,
  type SecretSet,
  together,
  writeStage,
} from '@moult/member-probe/internal/certificates';
import { etcdSecretNames, type NamedNode } from './new-etcd-secrets.js';

export type { RenewableSecrets };

const bundles = { [etcdSecretNames.peerAuthority]: together, [etcdSecretNames.clientAuthority]: together };

/** Names of all secrets of a cluster, in the order they are written. */
export function secretNamesOf(nodes: readonly Pick<NamedNode, 'name'>[]): readonly string[] {
  return [
    ...Object.keys(bundles),
    ...nodes.flatMap(({ name }) => [etcdSecretNames.peer(name), etcdSecretNames.server(name)]),
    etcdSecretNames.operator,
  ];
}

/** Writes a stage of the rotation of etcd's certificates, as `writeStage` does. `make` generates the new set. */
export function writeRenewalStage(
  store: RenewableSecrets,
  {
    nodes,
    make,
  }: { readonly nodes: readonly Pick<NamedNode, 'name'>[]; readonly make: () => Promise<SecretSet> },
  step: { readonly from: RenewalStage | null; readonly to: RenewalStage | null },
): Promise<'changed' | 'unchanged'> {
  return writeStage(store, { names: secretNamesOf(nodes), bundles, make }, step);
}
