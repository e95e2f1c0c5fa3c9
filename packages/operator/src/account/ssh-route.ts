import { type SshLogin, readVia, type SshAuth, userSshRoute, viaTarget } from '@moult/aws/internal';
import type { Config } from './settings/config.js';
import { childEnvironment } from './child-environment.js';
import { type CloudAccess, commandVariables } from './cloud-access.js';

/** How SSH reaches a cluster's instances from this machine. */
export interface SshRoute {
  /** The address to connect to. An instance without a public address is always reached at its private one. */
  readonly reachedAt: 'private' | 'public';
  readonly login: SshLogin;
}

/** The input of {@link sshRoute}. */
export interface SshRouteRequest extends Pick<Config, 'region' | 'via'> {
  readonly cloud: Pick<CloudAccess, 'kind'> & Partial<Pick<CloudAccess, 'client'>>;
  readonly user: string;
  readonly auth: SshAuth;
  /** The address to use on AWS unless `via` is given. Default: public. */
  readonly reachedAt?: SshRoute['reachedAt'];
}

/**
 * Decides how instances are reached: through `--via`, or else as the user's `ssh` would. Instances of a local cloud never use the user's SSH
 * configuration: their addresses may also exist in a corporate network, and the connection must not leave through its bastion.
 */
export function sshRoute({
  cloud,
  via: named,
  region,
  user,
  auth,
  reachedAt = 'public',
}: SshRouteRequest): SshRoute {
  const via = named === undefined ? null : readVia(named);
  const environment = childEnvironment('ssh', commandVariables(cloud));
  if (via !== null) {
    const parts = { environment, region, identity: auth.file } as const;
    const target = viaTarget(via, { ...parts, cloud: cloud.kind === 'local' ? 'this-machine' : 'aws' });
    return { reachedAt: 'private', login: { user, auth, ...target } };
  }
  if (cloud.kind === 'local') return { reachedAt: 'private', login: { user, auth } };
  return { reachedAt, login: { user, auth, through: userSshRoute(environment) } };
}
