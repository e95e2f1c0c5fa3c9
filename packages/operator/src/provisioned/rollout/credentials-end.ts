import { readCredentialsExpiry } from '@moult/aws/internal';
import { credentialsWarnings } from '@moult/rolling-upgrade/internal';
import type { ClusterSession } from '../session/cluster-session.js';
import { neededMs } from '../../rollout/observe-until-healthy.js';

/** Warns if the credentials would expire during a rollout. For commands that do not observe a cluster. */
export async function sayCredentialsEnd({
  clients,
  now,
  say,
}: Pick<ClusterSession, 'clients' | 'now' | 'say'>): Promise<void> {
  const at = now().getTime();
  const end = await readCredentialsExpiry(clients.ec2Reads, { now: at, neededMs });
  for (const warning of credentialsWarnings(end, at)) say(`warning: ${warning}`);
}
