import { type Pins, RootSshPool } from '@moult/aws';
import { sshRoute } from '../account/ssh-route.js';
import { hostOf } from '../account/host-of.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/** SSH sessions to the machines of an adopted cluster, as its record says how to log in. `pins` has host keys by root volume. */
export async function machineSessions(
  account: Pick<Account, 'clients' | 'cloud' | 'login' | 'region' | 'via'>,
  { login: { user, keyPair, reachedAt } }: Pick<AdoptedCluster, 'login'>,
  pins: Pins,
): Promise<RootSshPool> {
  const auth = await account.login(keyPair);
  const way = sshRoute({ ...account, user, auth, reachedAt });
  return new RootSshPool({
    ec2Reads: account.clients.ec2Reads,
    pins,
    login: way.login,
    hostOf: hostOf(way.reachedAt),
  });
}
