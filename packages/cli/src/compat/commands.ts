// The operator's functions for programs whose releases have a `Service`. Each one adapts its first argument.
import { access as accessOperator } from '../commands/access.js';
import { create as createOperator } from '../commands/create.js';
import { destroy as destroyOperator } from '../commands/destroy.js';
import { plan as planOperator } from '../commands/plan.js';
import { policy as policyOperator } from '../commands/policy.js';
import { preflight as preflightOperator } from '../commands/preflight.js';
import { rollback as rollbackOperator } from '../commands/rollback.js';
import { status as statusOperator } from '../commands/status.js';
import { testCreate as testCreateOperator } from '../commands/test-create.js';
import { testUpgrade as testUpgradeOperator } from '../commands/test-upgrade.js';
import {
  type OpenThrowaway as OpenThrowawayOperator,
  openThrowaway as openThrowawayOperator,
} from '../commands/throwaway.js';
import { upgrade as upgradeOperator } from '../commands/upgrade.js';
import {
  type ClusterTarget as ClusterTargetOperator,
  openCluster as openClusterOperator,
  openForObservation as openForObservationOperator,
  type RunTarget as RunTargetOperator,
} from '../engine/open-cluster.js';
import type { ClusterRelease } from '../release/infra-release.js';
import type { ClusterSession as ClusterSessionOperator } from '../session/cluster-session.js';
import {
  openSession as openSessionOperator,
  type SessionOptions as SessionOptionsOperator,
} from '../session/open-session.js';
import { operatorSecrets as operatorSecretsOperator } from '../stack/cluster-secrets.js';
import { serviceDefinition } from './adapter.js';
import { clusterRelease, type InfraRelease } from './release.js';
import type { Service } from './service.js';

type WithRelease<Value> = Omit<Value, 'release'> & { readonly release: InfraRelease };

type WithService<Value> = Omit<Value, 'service'> & { readonly service: Service };

type Adapted<Command> = Command extends (first: infer First, ...rest: infer Rest) => infer Result
  ? (first: WithRelease<First>, ...rest: Rest) => Result
  : never;

/** A command's cluster, account and operator. */
export type ClusterSession = WithRelease<ClusterSessionOperator>;

/** The input of {@link openSession}. */
export type SessionOptions = WithRelease<SessionOptionsOperator>;

/** The input of {@link openForObservation}. */
export type ClusterTarget = WithService<ClusterTargetOperator>;

/** The input of {@link openCluster}. */
export type RunTarget = WithService<RunTargetOperator>;

/** An existing throwaway environment. The caller must keep or remove it. */
export interface OpenThrowaway extends Omit<OpenThrowawayOperator, 'session'> {
  readonly session: ClusterSession;
  /** @deprecated Use `session`. */
  readonly ground: ClusterSession;
}

/** A throwaway environment and its SSH key. */
export type Throwaway = Pick<OpenThrowaway, 'login' | 'session'>;

function adapted<First extends { readonly release: ClusterRelease }, Rest extends unknown[], Result>(
  command: (first: First, ...rest: Rest) => Result,
): (first: WithRelease<First>, ...rest: Rest) => Result {
  return (first, ...rest) => command({ ...first, release: clusterRelease(first.release) } as First, ...rest);
}

/** Issues, lists or revokes the access of applications. */
export const access: Adapted<typeof accessOperator> = adapted(accessOperator);
/** Creates the cluster, or finishes creating it. */
export const create: Adapted<typeof createOperator> = adapted(createOperator);
/** Removes the cluster. */
export const destroy: Adapted<typeof destroyOperator> = adapted(destroyOperator);
/** The secrets that only operators may read. */
export const operatorSecrets: Adapted<typeof operatorSecretsOperator> = adapted(operatorSecretsOperator);
/** Prints what an upgrade would do. Returns 2 if there are changes. */
export const plan: Adapted<typeof planOperator> = adapted(planOperator);
/** Prints the operator's IAM policy. */
export const policy: Adapted<typeof policyOperator> = adapted(policyOperator);
/** Checks that the account has everything that a cluster needs. */
export const preflight: Adapted<typeof preflightOperator> = adapted(preflightOperator);
/** Returns the cluster to its previous image. */
export const rollback: Adapted<typeof rollbackOperator> = adapted(rollbackOperator);
/** Prints the current run and the health of every member. */
export const status: Adapted<typeof statusOperator> = adapted(statusOperator);
/** Creates a cluster in a throwaway environment, and removes it. */
export const testCreate: Adapted<typeof testCreateOperator> = adapted(testCreateOperator);
/** Upgrades a throwaway cluster of the previous release, and removes it. */
export const testUpgrade: Adapted<typeof testUpgradeOperator> = adapted(testUpgradeOperator);
/** Upgrades the cluster to the release, or resumes an upgrade. */
export const upgrade: Adapted<typeof upgradeOperator> = adapted(upgradeOperator);

/** Opens a session, and checks the credentials. */
export async function openSession(options: SessionOptions): Promise<ClusterSession & AsyncDisposable> {
  return { ...(await adapted(openSessionOperator)(options)), release: options.release };
}

/** Opens a new environment, which `sweep` may remove after `lifeMs`. */
export async function openThrowaway(
  options: SessionOptions,
  lifeMs: number,
  environment?: string,
): Promise<OpenThrowaway> {
  const opened = await adapted(openThrowawayOperator)(options, lifeMs, environment);
  const session = { ...opened.session, release: options.release };
  // oxlint-disable-next-line typescript/no-deprecated -- Released programs read it.
  return { ...opened, session, ground: session };
}

/** Connects the engine to EC2, S3, SSH and a service, for one run. */
export function openCluster(target: RunTarget): ReturnType<typeof openClusterOperator> {
  return openClusterOperator({ ...target, service: serviceDefinition(target.service) });
}

/** Connects to a cluster's nodes without a run. */
export function openForObservation(target: ClusterTarget): ReturnType<typeof openForObservationOperator> {
  return openForObservationOperator({ ...target, service: serviceDefinition(target.service) });
}
