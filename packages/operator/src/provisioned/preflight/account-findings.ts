import { operatorPolicy } from '@moult/aws';
import {
  listAvailableZones,
  type CallerIdentity,
  type Clients,
  measureClockOffset,
  listDeniedActions,
  listDeniedCalls,
  readDiskKey,
  diskKeyPolicy,
  findImage,
  findInstanceType,
  isStandardType,
  readProcessorQuota,
  quotasBeside,
  readVpcQuota,
} from '@moult/aws/internal';
import { partitionOf } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { defaultStateBucket } from '../../account/default-state-bucket.js';
import type { Finding } from './finding.js';
import {
  judgeCalls,
  judgeClock,
  judgeCredentials,
  judgeDiskKey,
  judgePermissions,
  judgeQuota,
} from './judge.js';
import type { Need } from './need.js';
import { networkScope } from './network-scope.js';
import type { ClusterId } from '../session/cluster-stores.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { Config } from '../../account/settings/config.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';

/** The account to check, and the cluster that it is checked for. */
export interface AccountCheck {
  readonly id: ClusterId;
  readonly clients: Clients;
  readonly cloud: CloudAccess['kind'];
  readonly config: Config;
  readonly image: DesiredDeployment['image'];
  readonly hints: CommandHints;
  /** The tags of the cluster's definition. */
  readonly tags?: Readonly<Record<string, string>> | undefined;
  /** Whether to check the permission to read alarms. Only `preflight` does, so that it never blocks a repair. */
  readonly readsAlarms?: true;
}

type Parts = AccountCheck & {
  readonly identity: CallerIdentity;
  readonly now: () => number;
};

/**
 * Runs the account checks in parallel for a command that creates resources. Changes nothing. A denied check is a warning. A local cloud has no IAM
 * simulation and no quotas.
 */
export async function runAccountChecks(parts: Parts, need: Need): Promise<readonly Finding[]> {
  const { clients, identity, cloud, now } = parts;
  const credentials = runCheck('credentials', async () => {
    const { sessionToken, expiration } = await clients.ec2.config.credentials();
    return judgeCredentials({ ...identity, sessionToken, expiration }, now());
  });
  const clock = runCheck('clock', async () => judgeClock(await measureClockOffset(clients.sts, now)));
  if (cloud === 'local') return Promise.all([credentials, clock]);
  const quotas = quotasBeside(clients.ec2Reads);
  try {
    return await Promise.all([
      credentials,
      clock,
      runCheck('permissions', () => checkPermissions(parts, need)),
      runCheck('disk encryption', () => checkDiskEncryption(parts)),
      runCheck('EC2 dry run', () => checkDryRuns(parts, need)),
      ...(need.vpcs === 0
        ? []
        : [
            runCheck('quota of VPCs', async () =>
              judgeQuota(await readVpcQuota(quotas, clients.ec2Reads, identity.account), need.vpcs),
            ),
          ]),
      runCheck('quota of processors', async () => {
        if (!isStandardType(need.instanceType))
          return {
            subject: 'quota of processors',
            state: 'warning',
            says: `not checked: ${need.instanceType} has a separate quota`,
          };
        const type = await findInstanceType(clients.ec2Reads, need.instanceType);
        return judgeQuota(
          await readProcessorQuota(quotas, clients.ec2Reads),
          need.instances * (type?.processors ?? 1),
        );
      }),
    ]);
  } finally {
    quotas.destroy();
  }
}

/** Asks IAM's simulator whether the caller's own policies allow each action of the operator's policy. */
async function checkPermissions(parts: Parts, { description }: Need): Promise<Finding> {
  const { config, image, clients, identity, hints } = parts;
  const { region, keyPair, stateBucket = defaultStateBucket(identity.account, region) } = config;
  const scope = { account: identity.account, region, keyPair, stateBucket, image: image.name };
  const policy = operatorPolicy({
    ...scope,
    stateBucketOwner: config.stateBucketOwner,
    partition: partitionOf(region),
    ...parts.id,
    ...(parts.readsAlarms === true ? { readsAlarms: true } : {}),
    ...networkScope(config, description),
  });
  const denied = await listDeniedActions(clients.iam, { arn: identity.arn, policy });
  return judgePermissions(denied, `required permissions: ${hints.other('policy').text}`);
}

/**
 * Checks the caller's access to the account's default EBS key, because EC2 uses a customer managed KMS key with the permissions of whoever
 * launches the instance.
 */
async function checkDiskEncryption({ clients, identity }: Parts): Promise<Finding> {
  const key = await readDiskKey(clients.ec2Reads);
  if (key === null) return judgeDiskKey(key, []);
  const policy = diskKeyPolicy(key?.arn ?? '*');
  const all = policy.Statement.flatMap(({ Action }) => Action);
  if (key === undefined) return judgeDiskKey(key, all);
  // If the caller may not run the IAM simulation, all required actions are reported as possibly denied.
  const denied = await listDeniedActions(clients.iam, { arn: identity.arn, policy }).catch(() => all);
  return judgeDiskKey(key, denied);
}

/** Dry-runs the EC2 calls that create the cluster. */
async function checkDryRuns(parts: Parts, need: Need): Promise<Finding> {
  const { clients, config } = parts;
  const { description, instanceType } = need;
  const [[zone = ''], image] = await Promise.all([
    config.zones ?? listAvailableZones(clients.ec2Reads),
    findImage(clients.ec2Reads, parts.image, config.imageId === 'by-name' ? undefined : config.imageId),
  ]);
  const [node] = description?.nodes ?? [];
  const from =
    description === null || node === undefined
      ? null
      : {
          template: description.launchTemplate.id,
          version: description.launchTemplate.version,
          subnetId: node.subnetId,
          ...(description.network === undefined ? {} : { securityGroupId: description.securityGroupId }),
        };
  const denied = await listDeniedCalls(clients.ec2Reads, {
    ...parts.id,
    tags: { ...parts.tags },
    stack: description === null ? { vpcs: need.vpcs, zone } : null,
    // The launch is not tested if there is no image yet. A separate check reports the missing image.
    machine:
      image.kind === 'none' ? null : { imageId: image.image.id, instanceType, from, ...namedSubnet(config) },
  });
  return judgeCalls(denied);
}

function namedSubnet({ subnets: [id] = [], publicAddresses }: Parts['config']): {
  readonly subnet?: { readonly id: string; readonly publicAddress: boolean };
} {
  return id === undefined ? {} : { subnet: { id, publicAddress: publicAddresses === 'yes' } };
}

/** Runs one check. A CommandFailed becomes a refusal with the same message, and any other error a warning. */
export async function runCheck(subject: string, question: () => Promise<Finding>): Promise<Finding> {
  try {
    return await question();
  } catch (error) {
    const says = errorMessage(error);
    // Credentials that are invalid, or not valid in this region, would fail every later command too.
    if (error instanceof Error && error.name === 'AuthFailure') return { subject, state: 'refused', says };
    if (error instanceof Error && error.name.startsWith('AccessDenied'))
      return { subject, state: 'warning', says: `could not be checked: ${says}`, skipped: true };
    if (!(error instanceof CommandFailed))
      return { subject, state: 'warning', says: `could not be checked: ${says}` };
    return { subject, state: 'refused', says, ...(error.next === undefined ? {} : { next: error.next }) };
  }
}
