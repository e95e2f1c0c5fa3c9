import { join } from 'node:path';
import { EC2Client } from '@aws-sdk/client-ec2';
import { ignoreFolder, environmentSettings, thisProcess, withAllPages } from '@moult/aws/internal';
import { build } from '@moult/image-builder';
import {
  buildDirectories,
  type BuildResult,
  type BuildSettings,
  watchFor,
} from '@moult/image-builder/internal';
import { selectCloud } from '../../account/cloud-for.js';
import { withVariables } from '../../account/command-setup.js';
import type { Config } from '../../account/settings/config.js';
import { type DefinedCluster, definedConfig } from '../../locate/defined-cluster.js';
import { buildImageDefinition } from '../../definition/image-definition.js';
import type { Frontend } from '../../messages/frontend.js';
import { openClients, readAccountId } from '../../account/open-account.js';

/** The settings of a build that depend on the definition. */
export type BakeSettings = Pick<BuildSettings, 'ec2' | 'kmsKey' | 'onSources' | 'tags'>;

/** The cloud operations that `moult build` needs. */
export interface BuildContext {
  /** The id of the AWS account that the credentials belong to. */
  readonly account: string;
  /** Returns an EC2 client for a region. It retries, which is safe because every call that `build` makes with it is idempotent. */
  readonly ec2: (region: string) => Promise<EC2Client>;
  /** Builds and boot-tests the image of a definition, or reuses an image with the same inputs. */
  readonly bake: (
    cluster: DefinedCluster,
    settings: BakeSettings,
  ) => Promise<Pick<BuildResult, 'base' | 'imageId'>>;
  readonly say: (line: string) => void;
  /** The caller of the command. */
  readonly frontend: Frontend;
  readonly signal: AbortSignal;
  readonly now: () => Date;
}

/** The cloud and the region of an environment. A build needs no key pair, so a placeholder stands in for it. */
export function locationOf(cluster: DefinedCluster): Pick<Config, 'cloud' | 'region'> {
  return definedConfig(cluster, cluster.definition, { keyPair: 'unused' });
}

/**
 * Authenticates in the region of an environment.
 * @throws {CommandFailed} (1) if that fails.
 */
export async function openBuildContext(
  first: DefinedCluster,
  signal: AbortSignal,
  frontend: Frontend,
): Promise<BuildContext & Disposable> {
  const { say, screen } = frontend;
  const { environment } = first.invocation;
  const location = locationOf(first);
  const cloud = withVariables(await selectCloud(location, environment), environment);
  if (cloud.notice !== undefined) say(cloud.notice);
  using clients = openClients(cloud);
  const account = await readAccountId(clients, cloud);
  const opened: EC2Client[] = [];
  return {
    account,
    ec2: async (region) => {
      const { client } = await selectCloud({ cloud: location.cloud, region }, environment);
      const ec2 = withAllPages(
        new EC2Client({ ...environmentSettings(environment), ...client, maxAttempts: 5 }),
      );
      opened.push(ec2);
      return ec2;
    },
    bake: (cluster, settings) => bake(cluster, { ...settings, signal, watch: watchFor({ screen }, {}) }),
    say,
    frontend,
    signal,
    now: () => new Date(),
    [Symbol.dispose]: () => {
      for (const ec2 of opened) ec2.destroy();
    },
  };
}

async function bake(
  cluster: DefinedCluster,
  settings: BakeSettings & Pick<BuildSettings, 'signal' | 'watch'>,
): Promise<BuildResult> {
  const { images, imageFolder: folder, home, invocation } = cluster;
  if (images === null) throw new Error('An adopted cluster has no image recipe.');
  const { environment } = invocation;
  const options: { readonly subnet?: string; readonly admit?: string } = invocation.options;
  const logDir = join(home, 'logs');
  ignoreFolder(home, logDir);
  return build(await buildImageDefinition(cluster, images, { folder, substitute: false }), {
    ...settings,
    mode: 'publish',
    cacheDir: buildDirectories(environment).cacheDir,
    logDir,
    subnetId: options.subnet,
    admit: options.admit,
    keepOnFailure: false,
    environment,
    owner: thisProcess(),
    now: () => new Date(),
  });
}
