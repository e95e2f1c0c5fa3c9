// Wrappers of the functions of `@moult/operator`, for programs whose releases use the legacy `Service` interface. Each wrapper converts its
// first argument.
import * as operator from '@moult/operator';
import { serviceDefinition } from './adapter.js';
import { clusterRelease, type InfraRelease } from './release.js';
import type { Service } from './service.js';

type WithRelease<Value> = Omit<Value, 'release'> & { readonly release: InfraRelease };

type WithService<Value> = Omit<Value, 'service'> & { readonly service: Service };

type Adapted<Command> = Command extends (first: infer First, ...rest: infer Rest) => infer Result
  ? (first: WithRelease<First>, ...rest: Rest) => Result
  : never;

/** The context of a command: its cluster, AWS account and operator. */
export type ClusterSession = WithRelease<operator.ClusterSession>;

/** The input of {@link openSession}. */
export type SessionOptions = WithRelease<operator.SessionOptions>;

/** The input of {@link openForObservation}. */
export type ClusterTarget = WithService<operator.ClusterTarget>;

/** The input of {@link openCluster}. */
export type RunTarget = WithService<operator.RunTarget>;

/** An existing throwaway environment. The caller must keep or remove it. */
export interface OpenThrowaway extends Omit<operator.OpenThrowaway, 'session'> {
  readonly session: ClusterSession;
  /** @deprecated Use `session`. */
  readonly ground: ClusterSession;
}

/** A throwaway environment and its SSH key. */
export type Throwaway = Pick<OpenThrowaway, 'login' | 'session'>;

function adapted<First extends { readonly release: operator.ClusterRelease }, Rest extends unknown[], Result>(
  command: (first: First, ...rest: Rest) => Result,
): (first: WithRelease<First>, ...rest: Rest) => Result {
  return (first, ...rest) => command({ ...first, release: clusterRelease(first.release) } as First, ...rest);
}

/** Issues, lists or revokes the access of applications. */
export const access: Adapted<typeof operator.access> = adapted(operator.access);
/** Creates the cluster, or finishes creating it. */
export const create: Adapted<typeof operator.create> = adapted(operator.create);
/** Removes the cluster. */
export const destroy: Adapted<typeof operator.destroy> = adapted(operator.destroy);
/** The secrets that only operators may read. */
export const operatorSecrets: Adapted<typeof operator.operatorSecrets> = adapted(operator.operatorSecrets);
/** Prints what an upgrade would do. Returns 2 if there are changes. */
export const plan: Adapted<typeof operator.plan> = adapted(operator.plan);
/** Prints the operator's IAM policy. */
export const policy: Adapted<typeof operator.policy> = adapted(operator.policy);
/** Checks that the account has everything that a cluster needs. */
export const preflight: Adapted<typeof operator.preflight> = adapted(operator.preflight);
/** Returns the cluster to its previous image. */
export const rollback: Adapted<typeof operator.rollback> = adapted(operator.rollback);
/** Prints the current run and the health of every member. */
export const status: Adapted<typeof operator.status> = adapted(operator.status);
/** Creates a cluster in a throwaway environment, and removes it. */
export const testCreate: Adapted<typeof operator.testCreate> = adapted(operator.testCreate);
/** Upgrades a throwaway cluster of the previous release, and removes it. */
export const testUpgrade: Adapted<typeof operator.testUpgrade> = adapted(operator.testUpgrade);
/** Upgrades the cluster to the release, or resumes an upgrade. */
export const upgrade: Adapted<typeof operator.upgrade> = adapted(operator.upgrade);

/** Opens a session, and checks the credentials. */
export async function openSession(options: SessionOptions): Promise<ClusterSession & AsyncDisposable> {
  return { ...(await adapted(operator.openSession)(options)), release: options.release };
}

/** Opens a new environment, which `sweep` may remove after `lifeMs`. */
export async function openThrowaway(
  options: SessionOptions,
  lifeMs: number,
  environment?: string,
): Promise<OpenThrowaway> {
  const opened = await adapted(operator.openThrowaway)(options, lifeMs, environment);
  const session = { ...opened.session, release: options.release };
  // oxlint-disable-next-line typescript/no-deprecated -- Released programs read it.
  return { ...opened, session, ground: session };
}

/** Connects the engine to EC2, S3, SSH and a service, for one run. */
export function openCluster(target: RunTarget): ReturnType<typeof operator.openCluster> {
  return operator.openCluster({ ...target, service: serviceDefinition(target.service) });
}

/** Connects to a cluster's nodes without a run. */
export function openForObservation(target: ClusterTarget): ReturnType<typeof operator.openForObservation> {
  return operator.openForObservation({ ...target, service: serviceDefinition(target.service) });
}
