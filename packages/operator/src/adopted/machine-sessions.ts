import { type Pins, RootSshPool } from '@moult/aws/internal';
import { sshRoute } from '../account/ssh-route.js';
import { hostOf } from '../account/host-of.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/**
 * Creates a pool of SSH sessions to an adopted cluster's instances, with the login settings from its record. `pins` holds the host keys by
 * root volume.
 */
export async function openMachineSessions(
  account: Pick<Account, 'clients' | 'cloud' | 'login' | 'region' | 'via'>,
  { login: { user, keyPair, reachedAt } }: Pick<AdoptedCluster, 'login'>,
  pins: Pins,
): Promise<RootSshPool> {
  const auth = await account.login(keyPair);
  const route = sshRoute({ ...account, user, auth, reachedAt });
  return new RootSshPool({
    ec2Reads: account.clients.ec2Reads,
    pins,
    login: route.login,
    hostOf: hostOf(route.reachedAt),
  });
}
