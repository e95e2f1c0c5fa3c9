import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { EtcdClient } from '../client/client.js';
import { etcdDriver } from '../driver/driver.js';
import { etcdRules } from '../driver/rules.js';
import type { EtcdctlAccess } from '../health/etcdctl.js';
import { certificateEnd } from '../secrets/certificate-end.js';
import type { OperatorSecrets } from '../secrets/access-authority.js';
import type { Credentials } from '../client/login.js';
import {
  type KeyStores,
  stageAfter,
  stageNamed,
  stageSays,
  validFrom,
} from '@moult/member-probe/internal/certificates';
import { ensureClusterSecrets } from '../access/ensure-cluster-secrets.js';
import { ensureEtcdSecrets, type SecretsBeside, type SecretStore } from '../secrets/ensure-etcd-secrets.js';
import { etcdInstanceTags, etcdSecretNames, type NamedNode } from '../secrets/new-etcd-secrets.js';
import { credentialsOf, passwordSecrets, unfinishedPasswords } from '../secrets/passwords.js';
import { renewClusterSecrets } from '../access/renew-cluster-secrets.js';
import type { RenewableSecrets } from '../secrets/renew-etcd-secrets.js';
import { snapshotFolder } from '../snapshot/store.js';
import { type EtcdReach, connectToEtcd } from '../access/reach.js';
import { type DriverInput } from '@moult/service';

/** The images use etcd's default heartbeat and election timeout (ms). */
const electionTimeoutMs = 1_000;

/** The operations on etcd clusters that run the images in `images/etcd`. */
export const etcdService = {
  /** Name of the systemd unit, and of the cluster. */
  name: 'etcd',
  /** The SSH user of the images. */
  loginUser: 'admin',
  /** Ports between members. Moult itself connects through SSH. */
  peerPorts: [2380] as readonly number[],
  rules: (): ServiceRules => etcdRules({ electionTimeoutMs }),
  instanceTags: (nodes: readonly NamedNode[]): Readonly<Record<string, string>> => etcdInstanceTags(nodes),
  /**
   * Creates the secrets that the image expects, valid for ten years from `now` (milliseconds since the epoch). `beside`: further secrets to create with
   * them.
   */
  ensureSecrets: (
    store: SecretStore,
    nodes: readonly NamedNode[],
    now: number,
    beside?: SecretsBeside,
  ): Promise<'created' | 'found'> =>
    ensureEtcdSecrets(store, { nodes, validity: validFrom(now), keys: beside?.keys }, beside),
  /**
   * Like `ensureSecrets`, and adds a CA for applications if the cluster has none. Only operators may read its key. `login`: whether a new cluster
   * requires authentication, see `etcdAccess.demandLogin`. Must not be called during a rotation.
   */
  ensureSecretsAndAuthority: (
    stores: { readonly nodes: SecretStore & RenewableSecrets; readonly operators: OperatorSecrets },
    { nodes, login }: { readonly nodes: readonly NamedNode[]; readonly login: 'wanted' | 'not-wanted' },
    now: number,
  ): Promise<void> => ensureClusterSecrets(stores, { nodes, login, validity: validFrom(now) }),
  /**
   * Rotates the cluster's certificates while it runs. Stages are identified by name; null is the state before and after a rotation. A
   * stage's secrets may be written once every node has loaded those of the previous stage.
   */
  renewal: {
    next: (stage: string | null, direction: 'forward' | 'back'): string | null =>
      stageAfter(stageNamed(stage), direction),
    /**
     * Writes the secrets of a rotation stage, and returns whether nodes have new secrets to load. `now` is in milliseconds since the epoch.
     * The store `operators` holds the key of the applications' CA, and is required once that CA exists.
     */
    write: (
      store: RenewableSecrets,
      step: { readonly from: string | null; readonly to: string | null },
      {
        nodes,
        now,
        operators,
        keys,
      }: {
        readonly nodes: readonly NamedNode[];
        readonly now: number;
        readonly operators?: OperatorSecrets | undefined;
        /** Where the CAs' keys are kept. Default: `operators`. */
        readonly keys?: KeyStores;
      },
    ): Promise<'changed' | 'unchanged'> =>
      renewClusterSecrets(
        { nodes: store, operators },
        { from: stageNamed(step.from), to: stageNamed(step.to) },
        { nodes, now, keys, validity: validFrom(now) },
      ),
    /** Describes a stage of the certificate rotation for the operator: the cluster's state once every node has loaded that stage's secrets. */
    says: (stage: string): string => stageSays(stage),
  },
  /** Names of the secrets that `EtcdReach.secrets` must return. */
  operatorSecrets: [etcdSecretNames.clientAuthority, etcdSecretNames.operator] as readonly string[],
  /** Names of the secrets that `EtcdReach.operatorOnly` must return if they exist. */
  operatorOnlySecrets: [...passwordSecrets] as readonly string[],
  /** The login for human operators, or `root` until they have their own. Null if no login is needed. */
  loginOfPeople: (secrets: ReadonlyMap<string, string>): Pick<Credentials, 'name' | 'password'> | null =>
    credentialsOf('operator', secrets) ?? credentialsOf('root', secrets),
  /** A client of the node's current member, whose certificate must contain the node's name. */
  member: (reach: EtcdReach, node: string): Promise<EtcdClient> => connectToEtcd(reach, node),
  /** Creates the etcd driver. `snapshots` is the folder for its snapshots, which `snapshotKey` encrypts. */
  driver: (
    rules: ServiceRules,
    reach: EtcdReach,
    snapshots: string,
    snapshotKey?: DriverInput['snapshotKey'],
  ): ServiceDriver => createDriver(rules, reach, snapshotFolder(snapshots, snapshotKey), 'connect'),
  /** Creates the driver of an etcd that serves another service on the same nodes, and that `connect` therefore does not reach. */
  companionDriver: (rules: ServiceRules, reach: EtcdReach, snapshots: string): ServiceDriver =>
    createDriver(rules, reach, snapshotFolder(snapshots), 'node'),
  /** The command that inspects a member manually, as root on its instance. */
  byHand:
    'etcdctl --cacert /run/etcd/secrets/client-ca --cert /run/etcd/secrets/server-* --key /run/etcd/secrets/server-* member list',
};

function createDriver(
  rules: ServiceRules,
  reach: EtcdReach,
  snapshots: ReturnType<typeof snapshotFolder>,
  etcdctl: EtcdctlAccess,
): ServiceDriver {
  const driver = etcdDriver({
    rules,
    nodes: reach.nodes,
    connect: (node) => connectToEtcd(reach, node),
    snapshots,
    now: reach.now,
    timing: reach,
    etcdctl: reach.adopted === undefined ? etcdctl : 'plain',
  });
  // The warnings concern certificates and passwords that Moult manages, which an adopted cluster does not have.
  if (reach.adopted !== undefined) return driver;
  return { ...driver, look: async (nodes) => withCertificates(await driver.look(nodes), reach) };
}

/**
 * Warns of an unfinished password rotation. It checks only if authentication is enabled, in which case the login has already fetched the
 * passwords.
 */
async function listPasswordCautions(
  { facts }: ObservedService,
  reach: EtcdReach,
): Promise<readonly string[]> {
  if (facts?.['access control'] !== 'on') return [];
  const users = unfinishedPasswords((await reach.operatorOnly?.()) ?? new Map<string, string>());
  if (users.length === 0) return [];
  return [
    `New passwords of ${users.join(' and ')} are not stored yet, and the stored ones may be refused. The command renew-certificates --passwords completes the rotation.`,
  ];
}

/** Adds the cautions about certificates and passwords to an observation. */
async function withCertificates(seen: ObservedService, reach: EtcdReach): Promise<ObservedService> {
  const secrets = await reach.secrets().catch(() => new Map<string, string>());
  const cautions = [...certificateEnd(secrets, reach.now()), ...(await listPasswordCautions(seen, reach))];
  return cautions.length === 0 ? seen : { ...seen, cautions: [...(seen.cautions ?? []), ...cautions] };
}
