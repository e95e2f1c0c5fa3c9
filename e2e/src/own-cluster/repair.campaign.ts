import { DeleteVolumeCommand, TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import { builtInServices } from '@moult/cli/internal';
import { expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { commandsOf, createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const inGuide = await commandsOf('replace-a-failed-machine.md');

/** Checks that the documentation has this command, and returns it with the test's environment and node names substituted. */
function fromGuide(pattern: string, ...nodes: string[]): string {
  return inGuide(pattern).replace(/etcd-\d( etcd-\d)*/, nodes.join(' '));
}

/** A cluster with authentication, and every value that it has acknowledged. */
class Cluster {
  readonly #values = new Map<string, string>();

  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;

  constructor(service: ServiceDefinition, lab: Laboratory, team: TeamFolder) {
    this.service = service;
    this.lab = lab;
    this.team = team;
  }

  node(number: number): string {
    return `${this.service.name}-${String(number)}`;
  }

  async write(name: string): Promise<void> {
    await using opened = await this.lab.openForObservation();
    const values = new Map(Array.from({ length: 10 }, (_, at) => [`moult/${name}/${String(at)}`, name]));
    await clusterValues(this.service, opened.reach).write(values);
    for (const [key, value] of values) this.#values.set(key, value);
  }

  /** Expects that every member has every written value in its local data, and that `status` suggests no further step. */
  async expectWhole(): Promise<void> {
    await using opened = await this.lab.openForObservation();
    expect(await clusterValues(this.service, opened.reach).missing(this.#values)).toEqual([]);
    expect(await this.team.moult(fromGuide('status prod'))).not.toContain('next:');
  }

  async terminate(...nodes: string[]): Promise<void> {
    const InstanceIds = await Promise.all(nodes.map((node) => this.lab.instanceOf(node)));
    await this.lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds }));
    await expect.poll(() => this.lab.instances(), { timeout: 60_000 }).toHaveLength(3 - nodes.length);
  }

  async expectNext(...nodes: string[]): Promise<void> {
    const next = /^next: (.+)$/m.exec(await this.team.moult(fromGuide('status prod')))?.[1];
    expect(next).toMatch(new RegExp(`moult replace dev .*${nodes.join(' ')}$`));
  }
}

async function twoMachines(cluster: Cluster): Promise<void> {
  const nodes = [cluster.node(2), cluster.node(3)];
  const survivor = await cluster.lab.instanceOf(cluster.node(1));
  await cluster.terminate(...nodes);
  await cluster.expectNext(...nodes);
  await cluster.team.moult(fromGuide('replace prod etcd-2 etcd-3', ...nodes));
  expect(await cluster.lab.instanceOf(cluster.node(1))).toBe(survivor);
}

async function deletedVolume(cluster: Cluster): Promise<void> {
  const { lab, team } = cluster;
  const node = cluster.node(2);
  const VolumeId = (await lab.volumes())[node];
  await cluster.terminate(node);
  // Retry, because the volume is in use until the instance has terminated.
  await expect
    .poll(() => lab.clients.ec2.send(new DeleteVolumeCommand({ VolumeId })), { timeout: 60_000 })
    .toBeDefined();
  await cluster.expectNext(node);
  expectReason({ said: await team.moult(`replace dev ${node}`, 1) }, 'confirmation-required');
  expect(await lab.volumes()).not.toHaveProperty(node);
  await team.moult(`${fromGuide('replace prod etcd-2', node)} --yes`);
}

async function emptiedDirectory(cluster: Cluster): Promise<void> {
  const { lab, team, service } = cluster;
  const node = cluster.node(3);
  const empty = `systemctl stop ${service.name}\nfind /var/lib/moult/data/${service.name} -mindepth 1 -delete`;
  await lab.root(node, empty);
  expectReason({ said: await team.moult(fromGuide('repair prod'), 4) }, 'data-lost');
  await cluster.expectNext(node);
  await team.moult(`${fromGuide('replace prod etcd-2', node)} --yes`);
}

const definitions = await Promise.all(builtInServices.map((one) => one.load()));
const rebuilding = builtInServices.filter((_, at) => definitions[at]?.rebuild !== undefined);

test.each(rebuilding.map((one) => [one.name, one] as const))(
  '%s loses two machines, a volume and a data directory, and no acknowledged write',
  async (_, builtIn) => {
    const service = await builtIn.load();
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    await createSmallCluster(team, lab, service.name);
    const cluster = new Cluster(service, lab, team);
    for (const fault of [twoMachines, deletedVolume, emptiedDirectory]) {
      await cluster.write(fault.name);
      await fault(cluster);
      await cluster.expectWhole();
      process.stdout.write(`${service.name}: ${fault.name} is repaired\n`);
    }
    await team.moult('plan dev');
  },
  1_800_000,
);
