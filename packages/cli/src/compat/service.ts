import type { CalledService, ClusterSecrets } from '@moult/aws';
import type { ClusterDescription, PeerPort } from '@moult/cluster-stack';
import type { ServiceDriver, ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type {
  AccessContext,
  ApplicationAccess,
  ClientSupport,
  ClusterConnection,
  ClusterLayout,
  DriverInput,
  OperatorSecretsInput,
  RequestLimits,
  Rotation,
  RotationContext,
  SecretStore,
  SharedSecret,
} from '@moult/service';

/** The earlier name of `ClusterConnection`. */
export type ServiceReach = ClusterConnection;

/** Writes values, and reads them on every member. */
export interface Members {
  /** Rejects if a value is not acknowledged. */
  write(values: ReadonlyMap<string, string>): Promise<void>;
  /** Returns `KEY on NODE` for each value that is missing from a member's local data. */
  missing(values: ReadonlyMap<string, string>): Promise<readonly string[]>;
}

interface KeyWriter {
  readonly label: string;
  writeKey(write: { readonly key: string; readonly value: string }, limits?: RequestLimits): Promise<unknown>;
  deleteKey(key: string, limits?: RequestLimits): Promise<void>;
}

/** Replaces the interfaces of `@moult/service` in a type with the concrete classes that Moult passes, which a legacy `Service` may rely on. */
type Concrete<Value> = Value extends SecretStore
  ? ClusterSecrets
  : Value extends ClusterLayout
    ? ClusterDescription
    : Value extends AccessContext | OperatorSecretsInput | RotationContext
      ? { readonly [Key in keyof Value]: Concrete<Value[Key]> }
      : Value extends () => Promise<SecretStore | undefined>
        ? () => Promise<ClusterSecrets | undefined>
        : Value;

type ConcreteMethod<Member> = Member extends (...args: infer Args) => infer Result
  ? (...args: { [At in keyof Args]: Concrete<Args[At]> }) => Result
  : Member;

type ConcreteMethods<Capability> = { readonly [Key in keyof Capability]: ConcreteMethod<Capability[Key]> };

/**
 * The legacy interface for a service. New services implement `ServiceDefinition` of `@moult/service`, which documents the corresponding
 * properties.
 */
export interface Service {
  readonly name: string;
  readonly loginUser: string;
  rules(seen: ServiceSeen, version: string): ServiceRules;
  readonly peerPorts: readonly PeerPort[];
  readonly calls?: readonly CalledService[];
  instanceTags(description: ClusterDescription): Readonly<Record<string, string>>;
  ensureSecrets(
    secrets: ClusterSecrets,
    description: ClusterDescription,
    now: number,
    part?: Concrete<OperatorSecretsInput>,
  ): Promise<void>;
  readonly sharedSecret?: SharedSecret;
  readonly renewal?: ConcreteMethods<Rotation>;
  readonly rpcTls?: ConcreteMethods<Rotation>;
  readonly authority?: ConcreteMethods<Rotation>;
  readonly operatorSecrets: readonly string[];
  readonly operatorOnlySecrets?: readonly string[];
  /** Whether the images would disable the authentication that the cluster requires. */
  letsEverybodyIn?(secrets: ClusterSecrets, operators?: ClusterSecrets): Promise<boolean>;
  /** Whether the images lack the RPC encryption that the cluster uses. */
  callsWithoutTls?(secrets: ClusterSecrets): Promise<boolean>;
  readonly access?: ConcreteMethods<ApplicationAccess>;
  driver(
    rules: ServiceRules,
    reach: ServiceReach,
    snapshots: string,
    snapshotKey?: DriverInput['snapshotKey'],
  ): ServiceDriver;
  looker(reach: ServiceReach): Pick<ServiceDriver, 'look'>;
  members(reach: ServiceReach): Members;
  writer(reach: ServiceReach, node: string): Promise<KeyWriter>;
  readonly byHand: string;
  readonly client?: ClientSupport;
  readonly byHandWithLogin?: string;
}
