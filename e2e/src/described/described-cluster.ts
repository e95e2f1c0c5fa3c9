import { cp, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { DeleteVolumeCommand, TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import { describedService, loadDescription } from '@moult/described-service';
import { createBuildSubnet, imageStore, Laboratory, takeBlock } from '@moult/laboratory';
import { emptyObservation } from '@moult/operator/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import type { TeamFolder } from '../own-cluster/team-folder.js';

const packageFolder = resolve(import.meta.dirname, '../../../packages/described-service');

/** Reads a description from the folder `examples`. */
export function readExample(name: string): Promise<string> {
  return readFile(join(packageFolder, `examples/${name}.moult.yaml`), 'utf8');
}

/** Copies a description and the folder of its scripts from `examples` into a team's folder. */
export async function copyExample(name: string, team: TeamFolder): Promise<void> {
  for (const entry of [`${name}.moult.yaml`, name])
    await cp(join(packageFolder, 'examples', entry), join(team.path, entry), { recursive: true });
}

/** The path of a shipped description. */
export function locateShipped(name: string): string {
  return join(packageFolder, `descriptions/${name}.moult.yaml`);
}

/** A local cloud, and the definition of a described service's cluster in its environment `dev`. This host may connect to the client ports. */
export class DescribedCluster implements AsyncDisposable {
  readonly team: TeamFolder;
  readonly lab: Laboratory;
  readonly service: ServiceDefinition;
  readonly #subnet: string;

  private constructor(team: TeamFolder, lab: Laboratory, subnet: string, service: ServiceDefinition) {
    this.team = team;
    this.lab = lab;
    this.#subnet = subnet;
    this.service = service;
  }

  /** Starts the cloud and writes `moult.config.ts`. `path` is the service's description. */
  static async define(
    team: TeamFolder,
    { name, path, version }: { readonly name: string; readonly path: string; readonly version: string },
  ): Promise<DescribedCluster> {
    const service = describedService(await loadDescription({ name, path }));
    const lab = await Laboratory.open(service, 3, [], { imageStore });
    team.variables = { ...lab.env('dev'), ...terraformVariables(), MOULT_HOME: '' };
    const cidr = `10.${String(await takeBlock(64, 26))}.0.0/16`;
    const { electionTimeoutMs = 2_000 } = service.rules(emptyObservation, version).traits;
    const bakeMs = String(2 * electionTimeoutMs);
    await team.write(
      'moult.config.ts',
      `import { defineCluster } from '@moult/moult';
export default defineCluster({
  name: '${name}',
  service: { name: '${name}', version: '${version}' },
  nodes: 3,
  volume: { sizeGiB: 1 },
  network: { cidr: '${cidr}' },
  clients: ['${cidr}'],
  rollout: { bakeMs: ${bakeMs}, canaryBakeMs: ${bakeMs}, pollMs: 500 },
  environments: { dev: {} },
});
`,
    );
    return new DescribedCluster(team, lab, await createBuildSubnet(lab.clients.ec2), service);
  }

  /** Runs `moult build`, and returns its output. */
  build(expected = 0, flags = ''): Promise<string> {
    return this.team.moult(`build --subnet ${this.#subnet} ${flags}`.trim(), expected);
  }

  /** Runs the command of each of the description's protections. Returns the state of each before and after. */
  async addMissingProtections(): Promise<readonly (readonly string[])[]> {
    const { name, provisioning } = this.service;
    const node = `${name}-2`;
    await using opened = await this.lab.openForObservation('dev', name);
    const states: string[][] = [];
    for (const protection of provisioning?.dataProtections ?? []) {
      if (typeof protection.command !== 'string') throw new Error('a description has only shell commands');
      const before = await protection.check(opened.reach, node);
      await this.team.moult(`ssh dev ${node} -- ${protection.command}`);
      states.push([before, await protection.check(opened.reach, node)]);
    }
    return states;
  }

  /** Expects the firewall's rule that keeps the service's user from the metadata service. It only reads the rules. */
  async expectRoleDenied(): Promise<void> {
    const { name } = this.service;
    const uid = (await this.lab.root(`${name}-1`, `id -u ${name}`)).trim();
    const rules = await this.lab.root(`${name}-1`, 'nft list ruleset');
    expect(rules).toContain(`meta skuid ${uid} ip daddr 169.254.169.254 reject`);
  }

  async terminate(node: string): Promise<void> {
    const id = await this.lab.instanceOf(node);
    await this.lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [id] }));
    await expect.poll(() => this.lab.instances(), { timeout: 60_000 }).not.toContain(id);
  }

  /** Terminates a node's instance, and deletes its data volume. */
  async deleteVolume(node: string): Promise<void> {
    const VolumeId = (await this.lab.volumes())[node];
    await this.terminate(node);
    // The volume is in use until the instance has terminated.
    await expect
      .poll(() => this.lab.clients.ec2.send(new DeleteVolumeCommand({ VolumeId })), { timeout: 60_000 })
      .toBeDefined();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.lab[Symbol.asyncDispose]();
  }
}
