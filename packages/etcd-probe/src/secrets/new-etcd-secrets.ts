import { isIPv4 } from 'node:net';
import {
  type Authority,
  type CertifiedNode,
  createAuthority,
  issueNodeCertificate,
  type KeyStores,
  type Subject,
  type Validity,
} from '@moult/member-probe/internal/certificates';

/** A node's name and address, which its certificates must contain. */
export type NamedNode = CertifiedNode;

/** Names of the secrets below the cluster's path. See `images/etcd` for their use. */
export const etcdSecretNames = {
  /** The CA of peer certificates. */
  peerAuthority: 'peer-ca',
  /** A separate CA for servers and clients, so that a client cannot impersonate a peer. */
  clientAuthority: 'client-ca',
  /** A node's key and certificate for peer connections; `server` names those for client connections. */
  peer: (node: string): string => `peer-${node}`,
  server: (node: string): string => `server-${node}`,
  /** The operator's key and certificate. */
  operator: 'operator',
} as const;

/** The nodes and the validity period of a cluster's certificates. */
export interface EtcdSecretsSpec {
  readonly nodes: readonly NamedNode[];
  readonly validity: Validity;
  /** The CAs by which members and applications trust each other. Omit if no application may connect. */
  readonly applications?: AccessTrust;
  /** Where the CAs' keys are kept. Omit to discard them, so that another certificate requires a new set. */
  readonly keys?: KeyStores | undefined;
}

/** The subject of the operator's certificate. */
export const operatorSubject: Subject = { name: null, dns: [], ips: [], uses: ['client'] };

/** The trust settings between members and applications. */
export interface AccessTrust {
  /** The certificates (PEM) of the CAs that sign for applications. */
  readonly trusted: string;
  /** The CA that signs the servers' certificates, which existing applications already trust. Null if there is none yet. */
  readonly servers: Authority | null;
}

/**
 * Generates new CAs, and a key and certificate for every node and the operator, as PEM texts named as in `etcdSecretNames`. A node's certificates cover
 * its name, its service address and loopback, where the operator's tunnel ends.
 * Stores only the CAs' keys. Throws an Error that names a node with an invalid address.
 */
export async function generateEtcdSecrets({
  nodes,
  validity,
  applications,
  keys,
}: EtcdSecretsSpec): Promise<ReadonlyMap<string, string>> {
  const wrong = nodes.find(({ serviceAddress }) => !isIPv4(serviceAddress));
  if (wrong !== undefined) throw new Error(`${wrong.name}: "${wrong.serviceAddress}" is not a valid address`);
  const peers = await createAuthority(keys, etcdSecretNames.peerAuthority, 'moult etcd peers', validity);
  const clients = await createAuthority(keys, etcdSecretNames.clientAuthority, 'moult clients', validity);
  const secrets = new Map<string, string>([
    [etcdSecretNames.peerAuthority, peers.certificate],
    [etcdSecretNames.clientAuthority, clients.certificate + (applications?.trusted ?? '')],
  ]);
  const servers = applications?.servers ?? clients;
  for (const node of nodes) {
    secrets.set(etcdSecretNames.peer(node.name), await issueNodeCertificate(peers, node));
    secrets.set(etcdSecretNames.server(node.name), await issueNodeCertificate(servers, node, validity));
  }
  secrets.set(etcdSecretNames.operator, await clients.issue(operatorSubject));
  return secrets;
}

/**
 * The additional tags that an etcd image reads on every instance. They list the members, because etcd must know all of them at bootstrap, before any can
 * be queried.
 */
export function etcdInstanceTags(nodes: readonly NamedNode[]): Readonly<Record<string, string>> {
  return { 'moult:members': nodes.map(({ name, serviceAddress }) => `${name}=${serviceAddress}`).join(',') };
}
