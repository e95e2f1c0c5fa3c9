import type { Tag } from '@aws-sdk/client-ec2';
import { onTestFinished, vi } from 'vitest';
import * as accounts from '../account/open-account.js';
import { copyBackups } from '../backup/copy-backups.js';
import { backupsOf } from '../backup/stored-backups.js';
import type { Place } from '../definition/places.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { named } from './aws-clients.js';
import type { BackupAccount } from './backup-account.js';
import type { MemoryObjects } from './memory-objects.js';
import { answerSsm } from './memory-parameters.js';
import { recordedSession } from './recorded-session.js';
import { admitStep } from './run-commands.js';

interface Copy {
  readonly SnapshotId: string;
  readonly Tags: readonly Tag[];
  State: string;
}

interface CopyRequest {
  readonly TagSpecifications: readonly [{ readonly Tags: readonly Tag[] }];
}

/** The fake region of the environment `dr`, to which an account's backups are copied. */
export class SecondRegion {
  readonly snapshots: Map<string, Copy> = new Map();
  readonly parameters: Map<string, { Value: string; LastModifiedDate: Date }> = new Map();
  readonly store: MemoryObjects;
  readonly said: string[] = [];
  /** The source's session, with `backup.copyTo`. */
  readonly session: ClusterSession;
  /** The session of `dr`. */
  readonly own: ClusterSession;
  /** The state in which new copies begin, or the code with which EC2 refuses them. */
  copyState: 'completed' | 'error' | 'pending' | 'ResourceLimitExceeded' = 'completed';
  /** Called before the snapshots are listed. If it returns false, none is listed. */
  onList: () => unknown = () => true;
  #count = 0;

  constructor(account: BackupAccount, destination: Place = { region: 'eu-west-1' }) {
    const { session, store } = recordedSession({
      ...answerSsm(this.parameters, () => account.now),
      CopySnapshotCommand: (request: CopyRequest) => this.#copy(request),
      DescribeSnapshotsCommand: () => ({
        Snapshots: this.onList() === false ? [] : [...this.snapshots.values()],
      }),
      DeleteSnapshotCommand: ({ SnapshotId }: Copy) => ({ done: this.snapshots.delete(SnapshotId) }),
    });
    store.objects.clear();
    this.store = store;
    const places = new Map([
      ['prod', { backup: { copyTo: 'dr' } }],
      ['dr', destination],
    ]);
    const cloud = { ...session.cloud, kind: 'aws' } as const;
    this.session = { ...account.session, cloud, places, say: (line) => void this.said.push(line) };
    const config = { ...session.config, environment: 'dr', region: 'eu-west-1' };
    this.own = { ...this.session, config, clients: session.clients, stateBucket: 'moult-dr' };
    const open = vi.spyOn(accounts, 'openClients');
    open.mockReturnValue({ ...session.clients, [Symbol.dispose]: () => undefined });
    onTestFinished(() => open.mockRestore());
  }

  #copy({ TagSpecifications: [{ Tags }] }: CopyRequest): object {
    if (this.copyState === 'ResourceLimitExceeded') return named(this.copyState, 'Too many copies');
    const SnapshotId = `snap-copy-${String((this.#count += 1))}`;
    const facts = { VolumeSize: 8, StartTime: this.session.now() };
    this.snapshots.set(SnapshotId, { ...facts, SnapshotId, Tags, State: this.copyState });
    return { SnapshotId };
  }

  /** Runs one round of copying, without a wait. */
  copy(): Promise<void> {
    return copyBackups(admitStep(this.session), 0);
  }

  /** Lets EC2 complete every pending snapshot. */
  complete(): void {
    for (const snapshot of this.snapshots.values()) snapshot.State = 'completed';
  }

  /** The IDs of the complete copies, oldest first. */
  async listIds(): Promise<readonly string[]> {
    return (await backupsOf(this.own, 'prod').list()).complete.map(({ id }) => id);
  }
}
