import { DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import { S3Pins } from '@moult/aws';
import { makeTrialMachine, packNodeFiles, tryImage } from '@moult/aws/internal';
import { errorMessage, type Image } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { CommandStopped } from '../messages/outcome.js';
import type { Account } from './cluster/account.js';
import { loadAdoptableService } from './cluster/services.js';
import { type AdoptedCluster, adoptedPlace, splitByUnit } from './cluster/record.js';
import { openMachineSessions } from './machine-sessions.js';
import type { ImageVerdict } from './image-verdicts.js';
import {
  applyVerdict,
  bootWithoutData,
  type Candidate,
  isUnreachable,
  refuseUndecided,
  trialUnreachable,
} from './require-safe-image.js';
import { modelNode, pollTrial, withTrial, withTrialLease } from './trial.js';

/**
 * Tests an image on two trial instances that cannot reach the members. Without a data volume, the service must not start; with a copy of a
 * node's data, it must start by itself. It is refused unless both tests pass. `snapshot` is an existing snapshot of a data volume to use.
 * Both tests are repeated for each systemd unit that the nodes run.
 */
export async function checkImage(
  account: Account,
  cluster: AdoptedCluster,
  image: Image,
  snapshot?: string,
): Promise<void> {
  if (image.status === 'revoked')
    throw CommandFailed.of('image-not-releasable', 4, `The image ${image.id} is revoked.`);
  return withTrialLease(account, cluster, async (leased) => {
    const owner = snapshot === undefined ? cluster : await orderSnapshotOwnerFirst(leased, cluster, snapshot);
    const results: (readonly [Candidate, ImageVerdict])[] = [];
    for (const group of splitByUnit(cluster)) {
      const candidate = { cluster: group, image };
      const verdict = await bootWithoutData(leased, candidate).catch((error: unknown) => {
        // The boot may hang on the missing data volume. The second trial shows whether the image can be reached at all.
        if (!isUnreachable(error)) throw error;
        return { kind: 'undecided', because: errorMessage(error) } as const;
      });
      applyVerdict(leased, candidate, verdict);
      results.push([candidate, verdict]);
    }
    for (const [index, group] of splitByUnit(owner).entries()) {
      await bootWithData(leased, { cluster: group, image }, index === 0 ? snapshot : undefined);
    }
    for (const [candidate, verdict] of results) refuseUndecided(candidate, verdict);
  });
}

/**
 * Reorders the nodes so that the one that the snapshot was taken from comes first. The trial instance copies the first node's address, user
 * data and file system.
 */
async function orderSnapshotOwnerFirst(
  { clients }: Account,
  cluster: AdoptedCluster,
  snapshot: string,
): Promise<AdoptedCluster> {
  const which = { Filters: [{ Name: 'snapshot-id', Values: [snapshot] }] };
  const [found] = (await clients.ec2Reads.send(new DescribeSnapshotsCommand(which))).Snapshots ?? [];
  const node = cluster.nodes.find(({ volume }) => volume === found?.VolumeId);
  if (node === undefined || found?.State !== 'completed')
    throw CommandFailed.ofInput(
      `${snapshot} is not a completed snapshot of a data volume of ${cluster.name}.`,
    );
  return { ...cluster, nodes: [node, ...cluster.nodes.filter((other) => other !== node)] };
}

/**
 * Reads, over SSH, the files that the node copies to each new root volume, so that the trial instance gets them too. The data volume's
 * snapshot lacks them, because they are saved there only while the node is out of service.
 */
async function readFilesOfModelNode(account: Account, cluster: AdoptedCluster): Promise<string> {
  const node = modelNode(cluster);
  if (node.files === undefined) return '';
  const place = adoptedPlace(account.stateBucket, cluster.name);
  const pins = new S3Pins(account.clients.s3, { ...place, prefix: `${place.prefix}pins/` });
  await using sessions = await openMachineSessions(account, cluster, pins);
  return await packNodeFiles(sessions, node);
}

async function bootWithData(
  account: Account,
  candidate: Candidate,
  snapshot: string | undefined,
): Promise<void> {
  const { cluster, image } = candidate;
  const { leaveCommand = [] } = (await loadAdoptableService(account.services, cluster.service)).adoption;
  const packedFiles = await readFilesOfModelNode(account, cluster);
  const { answer, wasReached } = await withTrial(account, candidate, async (request) => {
    account.say(
      `${image.name} boots with a copy of the data of ${request.node.name}, without access to the members`,
    );
    const node = {
      ...request.node,
      ...(await makeTrialMachine({ ...request, snapshot })),
      name: 'trial',
      packedFiles,
    };
    return pollTrial(account, cluster, (sessions) => tryImage(sessions, cluster.unit, node, leaveCommand));
  });
  if (answer.kind === 'done') {
    account.say(`✓ ${cluster.unit} starts on the existing data`);
    return;
  }
  // A refused SSH login is blamed on the image, but a trial instance that never responded may be a network problem.
  if (!wasReached && answer.kind !== 'refused') throw trialUnreachable(answer.because);
  throw new CommandStopped('refused', { lines: [`✗ ${answer.because}`], reasons: ['image-check-failed'] });
}
