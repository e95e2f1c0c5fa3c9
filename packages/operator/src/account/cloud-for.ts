import { packageCommand, variable } from '@moult/aws/internal';
import type { Config } from './settings/config.js';
import { CommandFailed } from '@moult/service';
import { accessFrom, accessTo, type CloudAccess, type LocalEndpoint } from './cloud-access.js';

/**
 * Selects the cloud for a command. `AWS_ENDPOINT_URL` takes precedence; otherwise `local` means the only local cloud running in the region.
 * @throws {CommandFailed} if none or several are running.
 */
export async function selectCloud(
  { cloud, region }: Pick<Config, 'cloud' | 'region'>,
  environment: Readonly<Record<string, string | undefined>>,
  running: () => Promise<readonly LocalEndpoint[]> = listLocalClouds,
): Promise<CloudAccess> {
  if (cloud === 'aws' || variable(environment, 'AWS_ENDPOINT_URL') !== undefined)
    return accessFrom(environment, region);
  const clouds = (await running()).filter((one) => one.region === region);
  const [only] = clouds;
  if (only !== undefined && clouds.length === 1) return accessTo(only);
  if (clouds.length === 0)
    throw CommandFailed.of(
      'no-local-cloud',
      1,
      `This user has no local cloud in ${region}. To use one that runs under sudo, set the variables that it printed.`,
      `${packageCommand('local-cloud', environment)} up`,
    );
  throw CommandFailed.of(
    'several-local-clouds',
    1,
    `${String(clouds.length)} local clouds are running in ${region}. To select one, set AWS_ENDPOINT_URL and its access keys, as \`${packageCommand('local-cloud', environment)} up\` printed them.`,
  );
}

/**
 * Returns the settings of clients for another region of the same account, with the same credentials. An endpoint serves one region, so on a
 * local cloud this is the other local cloud with the same root key.
 * @throws {CommandFailed} (1) if there is no such local cloud.
 */
export async function selectOtherRegion(
  { kind, client }: CloudAccess,
  region: string,
  running: () => Promise<readonly LocalEndpoint[]> = listLocalClouds,
): Promise<CloudAccess['client']> {
  if (kind === 'aws') return { ...client, region };
  const clouds = await running();
  const key = clouds.find(({ endpoint }) => endpoint === client.endpoint)?.credentials.accessKeyId;
  const other = clouds.find((one) => one.region === region && one.credentials.accessKeyId === key);
  if (other !== undefined) return { ...client, region, endpoint: other.endpoint };
  const because = `No local cloud in ${region} shares the account of ${client.endpoint ?? 'this one'}.`;
  throw CommandFailed.of('no-local-cloud', 1, because);
}

/**
 * Lists the local clouds running on this machine. `@moult/local-cloud` is imported lazily, because loading it would take half of a
 * command's startup time.
 */
async function listLocalClouds(): Promise<readonly LocalEndpoint[]> {
  const { listRunningClouds } = await import('@moult/local-cloud/internal');
  return listRunningClouds();
}
