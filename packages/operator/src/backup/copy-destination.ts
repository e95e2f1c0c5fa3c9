import { gated, withThrottleRetry } from '@moult/aws/internal';
import { selectOtherRegion } from '../account/cloud-for.js';
import { openClients } from '../account/open-account.js';
import { chooseStateBucket, requireBucket, verifyBucketOwner } from '../account/state-bucket.js';
import { type CopyDestination, findCopyDestination } from '../definition/places.js';
import { invalidDefinition } from '../definition/problems.js';
import {
  type AccountSession,
  clusterId,
  type CommandSession,
} from '../provisioned/session/cluster-session.js';
import { withOperation } from '../state/with-operation.js';

/**
 * A session on the copies of a cluster's backups. It has the destination's region, clients and bucket, but the source's environment, because
 * copies keep the paths and tags of their originals.
 */
export type CopySession = AccountSession & { readonly destination: string };

/** The environment that the session's backups are copied to. Null without `backup.copyTo`. Pure. */
export function chooseDestination(session: AccountSession): CopyDestination | null {
  const { places, config, account, stateBucket } = session;
  return findCopyDestination(places, config.environment, { region: config.region, account, stateBucket });
}

/**
 * Opens the destination. With `read`, it changes nothing, and accepts a missing bucket.
 * @throws {CommandFailed} if the destination is invalid, or its bucket is missing or has another owner.
 */
export async function openDestination(
  session: AccountSession,
  destination: CopyDestination,
  access: 'read' | 'write',
): Promise<CopySession & Disposable> {
  const { cloud, config, account = '' } = session;
  if (destination.kind === 'invalid')
    throw invalidDefinition(`${clusterId(session).cluster} in ${config.environment}`, [
      { key: 'backup.copyTo', message: destination.because },
    ]);
  const { place, environment } = destination;
  const client = await selectOtherRegion(cloud, place.region);
  using onFailure = new DisposableStack();
  const opened = onFailure.use(openClients({ client }));
  const bucket = chooseStateBucket(place, account, cloud.kind);
  await (access === 'write' ? requireBucket(opened, bucket) : verifyBucketOwner(opened, bucket));
  const kept = onFailure.move();
  return {
    ...session,
    destination: environment,
    config: { ...config, region: place.region },
    clients: opened,
    stateBucket: bucket.name,
    [Symbol.dispose]: () => kept.dispose(),
  };
}

/**
 * Runs `work` under the copy lease, which only the commands that change copies take. Safety rule: the destination gets no request once that
 * lease is lost, because another command may then be deleting an incomplete copy.
 * @throws {CommandFailed} (3) if another process holds the lease or takes it over.
 */
export function withCopyLease<Value>(
  session: CommandSession,
  target: CopySession,
  work: (leased: CopySession) => Promise<Value>,
): Promise<Value> {
  const { first } = session.interrupts;
  return withOperation(session.operations, { ...session, lease: 'copy-lease.json' }, ({ still }) => {
    const gate = async (): Promise<void> => {
      first.throwIfAborted();
      await still();
    };
    return work({ ...target, clients: withThrottleRetry(gated(target.clients, gate), first) });
  });
}
