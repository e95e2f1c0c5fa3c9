import { listAvailableZones, readCallerIdentity, type Clients, findNewestBase } from '@moult/aws/internal';
import { chooseImage } from '../../provisioned/session/choose-image.js';
import { readStackState } from '../../provisioned/session/stack-state.js';
import { type ClusterSession, stateLocation, clusterId } from '../../provisioned/session/cluster-session.js';
import { chooseZonesForType, createInstanceTypeLookup } from '../../provisioned/session/instance-type.js';
import { loginFor } from '../../account/login.js';
import { credentialsFailed, openClients } from '../../account/open-account.js';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import { chooseStateBucket, requireBucket, type StateBucket } from '../../account/state-bucket.js';
import type { Finding } from '../../provisioned/preflight/finding.js';
import { type Need, needBeside, needHere } from '../../provisioned/preflight/need.js';
import { alarmScope } from '../../rollout/checks/runner-checks.js';
import { runAccountChecks, runCheck } from '../../provisioned/preflight/account-findings.js';
import { accountCheckOf } from '../../provisioned/rollout/provisioned-cluster.js';

/** Checks that an account is ready for this release. Changes nothing. */
export async function runInAccount(parts: SessionOptions): Promise<readonly Finding[]> {
  using clients = openClients(parts.cloud);
  return await runPreflightChecks(parts, clients);
}

/** Runs the preflight checks with the given clients. */
export async function runPreflightChecks(
  parts: Omit<SessionOptions, 'interrupts'>,
  clients: Clients,
): Promise<readonly Finding[]> {
  const { config, cloud, environment } = parts;
  if (cloud.notice !== undefined) parts.say(cloud.notice);
  const identity = await readCallerIdentity(clients.sts).catch((error: unknown) =>
    credentialsFailed(error, cloud),
  );
  if (identity instanceof Error) {
    const { message: says, next } = identity;
    return [{ subject: 'credentials', state: 'refused', says, ...(next === undefined ? {} : { next }) }];
  }
  const bucket = chooseStateBucket(config, identity.account, cloud.kind);
  // This check comes first, because nothing may be read from another owner's bucket.
  const bucketFinding = await checkStateBucket(clients, bucket);
  const named = config.imageId === undefined || config.imageId === 'by-name' ? null : config.imageId;
  const need = await readCapacityNeed({ ...parts, clients, stateBucket: bucket.name });
  const [account, ...own] = await Promise.all([
    runAccountChecks(
      { ...accountCheckOf({ ...parts, clients }), ...alarmScope(parts.checks), identity, now: Date.now },
      need,
    ),
    runCheck('key pair', async () => {
      const { kind } = await loginFor(config, clients, environment);
      return {
        subject: 'key pair',
        state: 'fine',
        says: `${config.keyPair}, its key is in ${keyPlace[kind]}`,
      };
    }),
    runCheck('image', async () => {
      const { image, serviceVersion } = await chooseImage(
        clients.ec2Reads,
        parts.release,
        named,
        parts.hints,
      );
      const says = `${image.name} ${image.version} (${image.id}), ${parts.release.service.name} ${serviceVersion}`;
      return { subject: 'image', state: 'fine', says };
    }),
    runCheck('instance type', async () => {
      const image = await chooseImage(clients.ec2Reads, parts.release, named, parts.hints).catch(() => null);
      const architecture = image?.architecture ?? null;
      const { instanceType: type } = need;
      const seen = await createInstanceTypeLookup(clients, parts.say)(type);
      const available = await listAvailableZones(clients.ec2Reads);
      const zones = chooseZonesForType(
        { name: type, zones: config.zones ?? null, architecture },
        seen,
        available,
        parts.hints,
      );
      return { subject: 'instance type', state: 'fine', says: `${type} in ${zones.join(', ')}` };
    }),
    runCheck('base image', async () => {
      const { baseImage = 'debian-12-amd64-*', image } = parts.release;
      const found = await findNewestBase(clients.ec2Reads, baseImage, new Date());
      if (found !== null) {
        const since = found.deprecated === null ? '' : `, deprecated since ${found.deprecated.slice(0, 10)}`;
        return { subject: 'base image', state: 'fine', says: `${found.name}${since}` };
      }
      const says = `this account has no access to an image named ${baseImage}, from which ${image.name} ${image.version} is built`;
      return { subject: 'base image', state: 'warning', says };
    }),
  ]);
  return [...account, bucketFinding, ...own];
}

function checkStateBucket(clients: Clients, bucket: StateBucket): Promise<Finding> {
  return runCheck('state bucket', async () => {
    // The state bucket is required only on AWS. On a local cloud, the first command that changes something creates it.
    if (bucket.cloud === 'aws') await requireBucket(clients, bucket);
    return { subject: 'state bucket', state: 'fine', says: bucket.name };
  });
}

/** Determines how many VPCs and instances the cluster still needs. Resources that cannot be read count as missing. */
async function readCapacityNeed(
  at: Pick<ClusterSession, 'config' | 'release' | 'clients' | 'stateBucket'>,
): Promise<Need> {
  const state = await readStackState(at.clients.s3, stateLocation(at)).catch(() => null);
  const description = state?.description ?? null;
  return needHere(at.clients.ec2Reads, clusterId(at), at.config, description).catch(() =>
    needBeside(at.config, { vpcs: 0, instances: 0, description }),
  );
}

const keyPlace = { key: 'the identity file', agent: 'the SSH agent' } as const;
