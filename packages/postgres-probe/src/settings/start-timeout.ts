import type { CallOptions } from '@moult/member-probe';
import type { PostgresClient } from '../client/client.js';

/** How long a crashed primary may recover before a standby takes over (s). The images give a new cluster the same value. */
const defaultSeconds = 3;

/** Gives a cluster that an older image created the start timeout of a new one. A stored value stays, also under its former name. */
export async function storeStartTimeout(primary: PostgresClient, limits: CallOptions): Promise<void> {
  const settings = await primary.settings(limits);
  if ('primary_start_timeout' in settings || 'master_start_timeout' in settings) return;
  await primary.changeSettings({ primary_start_timeout: defaultSeconds }, limits);
}
