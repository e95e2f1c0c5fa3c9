import type { ServiceDriver, ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type { EtcdClient } from '../client/client.js';
import { etcdDriver } from '../driver/driver.js';
import { etcdRules } from '../driver/rules.js';
import { certificateEnd } from '../secrets/certificate-end.js';
import type { OperatorSecrets } from '../secrets/access-authority.js';
import type { Credentials } from '../client/login.js';
import type { Validity } from '@moult/member-probe/certificates';
import { ensureClusterSecrets } from '../access/ensure-cluster-secrets.js';
import { ensureEtcdSecrets, type SecretsBeside, type SecretStore } from '../secrets/ensure-etcd-secrets.js';
import { etcdInstanceTags, etcdSecretNames, type NamedNode } from '../secrets/new-etcd-secrets.js';
import { credentialsOf, passwordSecrets, unfinishedPasswords } from '../secrets/passwords.js';
import { renewClusterSecrets } from '../access/renew-cluster-secrets.js';
import { stageAfter, stageNamed, stageSays } from '../secrets/renewal-stages.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';
import { snapshotFolder } from '../snapshot/store.js';
import { type EtcdReach, memberOf } from '../access/reach.js';

/** The heartbeat and the election timeout that our images set are etcd's own defaults (ms). */
const electionTimeoutMs = 1_000;

/** Ten years: a set of certificates is exchanged as a whole, so it should not be for want of days. */
const validMs = 10 * 365 * 86_400_000;

/** Clocks differ; a certificate must not be from the future anywhere. */
const leewayMs = 3_600_000;

/** etcd on the images of `images/etcd`, as whoever operates clusters needs to know it. */
export const etcdService = {
  /** Name of the systemd unit, and of the cluster. */
  name: 'etcd',
  /** The account that may log in on its images. */
  loginUser: 'admin',
  /** What members need among themselves; everything else travels through SSH. */
  peerPorts: [2380] as readonly number[],
  rules: (): ServiceRules => etcdRules({ electionTimeoutMs }),
  instanceTags: (nodes: readonly NamedNode[]): Readonly<Record<string, string>> => etcdInstanceTags(nodes),
  /** Makes the secrets that the image expects, good for ten years from `now` (milliseconds since the epoch). `beside`: others of the same making. */
  ensureSecrets: (
    store: SecretStore,
    nodes: readonly NamedNode[],
    now: number,
    beside?: SecretsBeside,
  ): Promise<'created' | 'found'> => ensureEtcdSecrets(store, { nodes, validity: validFrom(now) }, beside),
  /**
   * The same with an authority for applications, whose key only operators may read; a cluster without one gets it. `login`: members of a new
   * cluster are to ask everybody for a login, see `etcdAccess.demandLogin`. Not to be called while secrets are renewed.
   */
  ensureSecretsAndAuthority: (
    stores: { readonly nodes: SecretStore & RenewableSecrets; readonly operators: OperatorSecrets },
    { nodes, login }: { readonly nodes: readonly NamedNode[]; readonly login: 'wanted' | 'not-wanted' },
    now: number,
  ): Promise<void> => ensureClusterSecrets(stores, { nodes, login, validity: validFrom(now) }),
  /**
   * How these secrets are renewed while the cluster runs. A stage is known by its name; null is before a renewal and after it. Each
   * may be written once every node has read the one before.
   */
  renewal: {
    next: (stage: string | null, direction: 'forward' | 'back'): string | null =>
      stageAfter(stageNamed(stage), direction),
    /**
     * Answers whether nodes have something new to read. `now`: as for `ensureSecrets`. `operators`: where the key of the applications' authority
     * is; without it the renewal is refused once there is one.
     */
    write: (
      store: RenewableSecrets,
      step: { readonly from: string | null; readonly to: string | null },
      {
        nodes,
        now,
        operators,
      }: {
        readonly nodes: readonly NamedNode[];
        readonly now: number;
        readonly operators?: OperatorSecrets | undefined;
      },
    ): Promise<'changed' | 'unchanged'> =>
      renewClusterSecrets(
        { nodes: store, operators },
        { from: stageNamed(step.from), to: stageNamed(step.to) },
        { nodes, now, validity: validFrom(now) },
      ),
    /** What holds once every node has read a stage. */
    says: (stage: string): string => stageSays(stage),
  },
  /** Names of the secrets that `EtcdReach.secrets` is to give. */
  operatorSecrets: [etcdSecretNames.clientAuthority, etcdSecretNames.operator] as readonly string[],
  /** Names of the secrets that `EtcdReach.operatorOnly` is to give, where they exist. */
  operatorOnlySecrets: [...passwordSecrets] as readonly string[],
  /** How people log in, by those secrets: as `root` while they have no login of their own; null where nobody needs one. */
  loginOfPeople: (secrets: ReadonlyMap<string, string>): Pick<Credentials, 'name' | 'password'> | null =>
    credentialsOf('operator', secrets) ?? credentialsOf('root', secrets),
  /** A client of the member that embodies a node now. Whoever answers must have a certificate with the node's name. */
  member: (reach: EtcdReach, node: string): Promise<EtcdClient> => memberOf(reach, node),
  /** `snapshots` is a folder. */
  driver: (rules: ServiceRules, reach: EtcdReach, snapshots: string): ServiceDriver => {
    const driver = etcdDriver({
      rules,
      nodes: reach.nodes,
      connect: (node) => memberOf(reach, node),
      snapshots: snapshotFolder(snapshots),
      now: reach.now,
    });
    // The cautions are about certificates and passwords that Moult manages.
    if (reach.adopted !== undefined) return driver;
    return { ...driver, look: async (nodes) => withCertificates(await driver.look(nodes), reach) };
  },
  /** How an operator looks at a member by hand, once on its machine as root. */
  byHand:
    'etcdctl --cacert /run/etcd/secrets/client-ca --cert /run/etcd/secrets/server-* --key /run/etcd/secrets/server-* member list',
};

function validFrom(now: number): Validity {
  return { notBefore: new Date(now - leewayMs), notAfter: new Date(now + validMs) };
}

/** Whoever was let in has read the passwords already. */
async function passwordCautions({ facts }: ServiceSeen, reach: EtcdReach): Promise<readonly string[]> {
  if (facts?.['access control'] !== 'on') return [];
  const users = unfinishedPasswords((await reach.operatorOnly?.()) ?? new Map<string, string>());
  if (users.length === 0) return [];
  return [
    `New passwords of ${users.join(' and ')} are not stored yet, and the stored ones may be refused. The command renew-certificates --passwords goes on with that.`,
  ];
}

/** What was seen, and what is known of the certificates and passwords. */
async function withCertificates(seen: ServiceSeen, reach: EtcdReach): Promise<ServiceSeen> {
  const secrets = await reach.secrets().catch(() => new Map<string, string>());
  const cautions = [...certificateEnd(secrets, reach.now()), ...(await passwordCautions(seen, reach))];
  return cautions.length === 0 ? seen : { ...seen, cautions: [...(seen.cautions ?? []), ...cautions] };
}
