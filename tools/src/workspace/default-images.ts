import { resolve } from 'node:path';
import { CreateSubnetCommand, CreateVpcCommand } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import type { LocalCloud } from '@moult/local-cloud';
import { execa } from 'execa';
import { previousRelease, readCatalogue } from '../catalogue/catalogue.js';

const root = resolve(import.meta.dirname, '../../..');

/** The folders of the two images of the default rehearsal, which most machine tests use too. */
function defaultImages(): readonly string[] {
  const catalogue = readCatalogue();
  return catalogue.releases
    .filter(({ rehearsals }) => Object.values(rehearsals).some((one) => one.default === true))
    .flatMap((release) => [previousRelease(catalogue, release)?.image, release.image])
    .flatMap((image) => (image === undefined ? [] : [`images/${image.name}/${image.version}`]));
}

/** Builds the default images unless the store has them. `block` must be unused by other clouds on this host. */
export async function buildDefaultImages(cloud: LocalCloud, block: string): Promise<void> {
  const { endpoint, region, credentials, env } = cloud;
  const clients = newClients({ endpoint, region, credentials });
  const { Vpc } = await clients.ec2.send(new CreateVpcCommand({ CidrBlock: block }));
  const made = await clients.ec2.send(new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock: block }));
  closeClients(clients);
  for (const image of defaultImages()) {
    const build = ['build', image, '--subnet', made.Subnet?.SubnetId ?? ''];
    await runFromSources('packages/image-builder/src/main.ts', build, env);
  }
}

/** Runs a program of this workspace from its sources. Rejects with its output if it fails. */
export async function runFromSources(
  main: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<void> {
  const loaded = ['--conditions=@moult/source', '--import', 'tsx', main];
  await execa(process.execPath, [...loaded, ...args], { cwd: root, env });
}
