import { resolve } from 'node:path';
import { findEgressAddress, readVia, refuseJump, type SshAuth, findViaAddress } from '@moult/aws/internal';
import type { Lifetime } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { clusterNameSchema } from '../../account/settings/cluster-name.js';
import { settingsProblems } from '../../account/settings/config.js';
import { childEnvironment } from '../../account/child-environment.js';
import { createHolderName } from '../../account/stale-lease.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { commandVariables } from '../../account/cloud-access.js';
import { type ClusterSession, clusterId, storesOf } from './cluster-session.js';
import { createInstanceTypeLookup } from './instance-type.js';
import { readLifetime } from './lifetime.js';
import { loginFor } from '../../account/login.js';
import { chooseStateBucket, requireBucket } from '../../account/state-bucket.js';
import { memoize } from '../../account/memoize.js';
import { refuseOtherService } from './cluster-owner.js';
import { SshPools } from '../engine/open-cluster.js';
import { listCredentialFolders, keepOutOfGit } from '../../rollout/local-files.js';
import type { CommandProcess } from '../../messages/command-process.js';
import { openClients, readAccountId } from '../../account/open-account.js';

/** The options for opening a session. */
export interface SessionOptions
  extends
    Omit<CommandProcess, 'holder' | 'now'>,
    Pick<ClusterSession, 'checks' | 'cloud' | 'config' | 'onEvent' | 'places' | 'release'> {
  /** The lifetime of a new throwaway environment. If omitted, it is read from the tags of the environment's resources. */
  readonly lifetime?: Lifetime;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The SSH credentials to use instead of searching for a key. */
  readonly auth?: SshAuth;
  /** The root of Moult's local files. Default: `.moult` in the working folder. */
  readonly home?: string;
}

/**
 * Opens a session on one cluster.
 * @throws {CommandFailed} if the credentials or the engine's settings are invalid, or the cluster belongs to another service.
 */
export async function openSession(parts: SessionOptions): Promise<ClusterSession & AsyncDisposable> {
  await using onFailure = new AsyncDisposableStack();
  const session = onFailure.use(await openAccountSession(parts));
  await refuseOtherService(storesOf(session), parts.release.service.name);
  onFailure.move();
  return session;
}

/** Opens a session without reading the cluster's records, for a command that spans environments. */
export async function openAccountSession(parts: SessionOptions): Promise<ClusterSession & AsyncDisposable> {
  const { config, cloud } = parts;
  const [problem] = settingsProblems(config.settings ?? {});
  if (problem !== undefined) throw CommandFailed.ofInput(`settings: ${problem}.`);
  const [misnamed] = clusterNameSchema.optional().safeParse(config.cluster).error?.issues ?? [];
  if (misnamed !== undefined) throw CommandFailed.ofInput(`cluster: ${misnamed.message}.`);
  await using opened = new AsyncDisposableStack();
  const clients = opened.use(openClients(cloud));
  if (cloud.notice !== undefined) parts.say(cloud.notice);
  const account = await readAccountId(clients, cloud);
  const bucket = chooseStateBucket(config, account, cloud.kind);
  await requireBucket(clients, bucket);
  const lifetime = parts.lifetime ?? (await readLifetime(clients, clusterId(parts), config.expires));
  const folder = await openLocalFolder(parts);
  let login: Promise<SshAuth> | undefined;
  const sshPools = opened.use(new SshPools());
  const kept = opened.move();
  return {
    ...parts,
    clients,
    account,
    stateBucket: bucket.name,
    lifetime,
    login: () =>
      (login ??=
        parts.auth === undefined
          ? loginFor(config, clients, parts.environment)
          : Promise.resolve(parts.auth)),
    findSourceAddress: memoize(async () => {
      const environment = childEnvironment('ssh', commandVariables(cloud));
      const via = config.via === undefined ? null : readVia(config.via);
      if (via !== null) return findViaAddress(via, { ec2: clients.ec2Reads, environment });
      await refuseJump(environment, { user: requireProvisioning(parts.release).loginUser });
      return findEgressAddress(commandVariables(cloud));
    }),
    describeInstanceType: createInstanceTypeLookup(clients, parts.say),
    sshPools,
    entries: new Map(),
    folder,
    holder: createHolderName(commandVariables(cloud)['USER'] ?? 'operator'),
    now: () => new Date(),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Returns the cluster's local folder. That folder, and the credentials that earlier commands have issued here, are kept out of Git. */
async function openLocalFolder(parts: SessionOptions): Promise<string> {
  const { environment, cluster } = clusterId(parts);
  const home = resolve(parts.home ?? '.moult');
  const folder = resolve(home, environment, cluster);
  await keepOutOfGit(parts.say, home, folder);
  const parent = parts.frontend.folder;
  for (const credentials of await listCredentialFolders(parent, `${environment}-${cluster}-`))
    await keepOutOfGit(parts.say, credentials);
  return folder;
}
