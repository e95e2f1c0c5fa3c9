import { type SshLogin, readVia, type SshAuth, userSshRoute, viaTarget } from '@moult/aws';
import type { Config } from '../config/config.js';
import { childEnvironment } from '../program/child-environment.js';
import type { CloudAccess } from './cloud-access.js';

/** How this machine's SSH gets to the machines of a cluster. */
export interface SshRoute {
  /** Which of their addresses is dialled; a machine without a public one is always dialled at its private address. */
  readonly reachedAt: 'private' | 'public';
  readonly login: SshLogin;
}

/** What decides it. */
export interface SshRouteRequest extends Pick<Config, 'region' | 'via'> {
  readonly cloud: Pick<CloudAccess, 'kind'>;
  readonly user: string;
  readonly auth: SshAuth;
  /** Where the machines of AWS are dialled unless `via` is given; their public address by default. */
  readonly reachedAt?: SshRoute['reachedAt'];
}

/**
 * The one place that decides how machines are reached: by `--via`, else as this machine's own `ssh` would reach them. A local cloud's
 * machines are on this one: their addresses may be those of a company's network too, and a connection to them must never leave by its
 * bastion.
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
  const environment = childEnvironment('ssh', process.env);
  if (via !== null) {
    const parts = { environment, region, identity: auth.file } as const;
    const target = viaTarget(via, { ...parts, cloud: cloud.kind === 'local' ? 'this-machine' : 'aws' });
    return { reachedAt: 'private', login: { user, auth, ...target } };
  }
  if (cloud.kind === 'local') return { reachedAt: 'private', login: { user, auth } };
  return { reachedAt, login: { user, auth, through: userSshRoute(environment) } };
}
