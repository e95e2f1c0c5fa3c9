import type { DriverLimits } from '@moult/member-probe';
import type { DriverOptions } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { PostgresClient } from '../client/client.js';
import type { SlotKeeper } from '../slots/slot-keeper.js';

/** Options of the PostgreSQL driver. It takes no snapshots of its own, because EBS snapshots serve as the backup. */
export interface PostgresDriverOptions extends Omit<DriverOptions<PostgresClient>, 'snapshots'> {
  /**
   * The driver of the etcd that holds the leader lock, if it runs on the same nodes. A node is then healthy only if its etcd member is, and
   * etcd's voters count. Omit to count Patroni's members as the voters.
   */
  readonly vote?: Pick<ServiceDriver, 'look'>;
  /** Set for a cluster that Moult did not create. Adds checks of its layout, and the member ids that a root volume replacement needs. */
  readonly adopted?: true;
  /** Delays a switchover until the logical slots would survive it. Omit to switch over whatever their state. */
  readonly slotKeeper?: Pick<SlotKeeper, 'prepare'>;
}

/** The driver's options with its limits filled in. */
export type DriverContext = PostgresDriverOptions & DriverLimits;
