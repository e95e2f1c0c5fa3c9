import { ModifyVolumeCommand } from '@aws-sdk/client-ec2';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandStopped } from '../../messages/outcome.js';
import { growFileSystems } from '../../provisioned/rollout/grow-file-systems.js';
import { admitSession } from '../../provisioned/session/admit-session.js';
import { readCurrentStackState, type AccountSession } from '../../provisioned/session/cluster-session.js';
import { describeDataVolumes } from '../../provisioned/stack/existing-volumes.js';
import { refuseIfBeingModified } from '../../provisioned/stack/volume-changes.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import { reasonPlaceholder } from '../../messages/command-hints.js';
import type { Change } from './plan-and-apply.js';
import type { readResizeChange } from './resize-change.js';

/** A cluster with an unfinished run, whose definition asks for larger volumes than the recorded one. */
type Growing = Omit<Parameters<typeof readResizeChange>[0], 'from'>;

/**
 * The change that only enlarges the data volumes, because a full one would keep the run from ending. It bypasses Terraform and the recorded
 * definition, which belong to that run. Later applies keep a volume that is larger than its definition.
 */
export function createGrowthChange({
  cluster,
  session: given,
  stack,
  wanted,
  basis,
  readBasis,
}: Growing): Change {
  const { sizeGiB } = wanted.definition.volume;
  const { say, hints } = given;
  return {
    cluster,
    say,
    basis,
    isResume: false,
    upgrade: null,
    readBackupNeed: () => Promise.resolve({ isIrreversible: false, whyNoBackup: 'only the volumes grow' }),
    plan: () => {
      say(
        `A run is unfinished, so only the data volumes grow, to ${String(sizeGiB)} GiB. Apply again after it has ended.`,
      );
      return Promise.resolve({ hasChanges: true, document: { terraform: null, roll: null } });
    },
    apply: async ({ verify }): Promise<void> => {
      const session = await admitSession(given, 'grow-volumes');
      await session.login();
      await withClusterLease(session, async ({ session: leased }) => {
        verify(await readBasis(leased, await readCurrentStackState(leased)));
        await enlargeVolumes(leased, stack, sizeGiB);
      });
      await growFileSystems(session, stack, { sizeGiB });
      throw new CommandStopped('needs-operator', {
        lines: [`The data volumes have at least ${String(sizeGiB)} GiB. The run is still unfinished.`],
        reasons: ['under-way'],
        next: hints.other('resume', reasonPlaceholder),
      });
    },
    finish: () => Promise.resolve(),
  };
}

async function enlargeVolumes(
  session: AccountSession,
  { nodes }: ClusterDescription,
  sizeGiB: number,
): Promise<void> {
  const ids = Object.fromEntries(nodes.map(({ name, volumeId }) => [name, volumeId]));
  const volumes = [...(await describeDataVolumes(session.clients, ids)).values()];
  const smaller = volumes.flatMap(({ VolumeId, Size = 0 }) => (Size < sizeGiB ? (VolumeId ?? []) : []));
  await refuseIfBeingModified(session, smaller);
  for (const VolumeId of smaller)
    await session.clients.ec2Reads.send(new ModifyVolumeCommand({ VolumeId, Size: sizeGiB }));
}
