import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { builtInServices } from '@moult/cli/internal';
import { expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { defineSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const services = await Promise.all(builtInServices.map((one) => one.load()));
const rows = services.filter(({ resize }) => resize !== undefined).map((one) => [one.name, one] as const);
const isRing = ([, { backup }]: (typeof rows)[number]) => backup?.listReplicaSets !== undefined;

const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);

/** A cluster, and every value that it has acknowledged. */
class Cluster {
  readonly service: ServiceDefinition;
  readonly lab: Laboratory;
  readonly team: TeamFolder;
  #values = new Map<string, string>();
  #attempts = 0;

  constructor(service: ServiceDefinition, lab: Laboratory, team: TeamFolder) {
    this.service = service;
    this.lab = lab;
    this.team = team;
  }

  async create(): Promise<void> {
    await defineSmallCluster(this.team, this.lab, this.service.name);
    await this.team.edit('"volume":', '"nodes":3,"volume":');
    await this.moult('apply dev --yes');
  }

  async moult(line: string, code = 0): Promise<string> {
    const said = await this.team.moult(line, code).catch(async (error: unknown) => {
      for (const instance of await this.lab.instances())
        log(await this.lab.rootOn(instance, `journalctl -u ${this.service.name} -n 40`).catch(String));
      throw error;
    });
    log(`moult ${line}\n${said}`);
    return said;
  }

  setNodes(from: number, to: number): Promise<void> {
    return this.team.edit(`"nodes":${String(from)}`, `"nodes":${String(to)}`);
  }

  /** Resizes under traffic, and expects that the first three nodes and all data stay. */
  async resize(from: number, to: number): Promise<void> {
    const before = await this.#listNodes();
    await this.setNodes(from, to);
    await this.#writeDuring(() => this.moult('apply dev --yes'));
    const after = await this.#listNodes();
    expect([after.length, (await this.lab.instances()).length]).toEqual([to, to]);
    expect(after.slice(0, 3)).toEqual(before.slice(0, 3));
    await this.expectWhole();
    const outputs = (await this.moult('outputs dev')).split(/[^\d.]/);
    const secrets = await this.lab.secrets().list();
    for (const [at, { name, serviceAddress }] of (to > from ? after : before).entries()) {
      expect.soft(outputs.includes(serviceAddress), name).toBe(at < to);
      expect(
        secrets.some((secret) => secret.endsWith(name)),
        name,
      ).toBe(at < to);
    }
    await this.moult('plan dev');
  }

  /** Expects that every node is a healthy voter, that there is no other, and that each has every value. */
  async expectWhole(): Promise<void> {
    await using opened = await this.lab.openForObservation();
    const { nodes } = opened.reach;
    const members = nodes.map(() => ({ answer: { healthy: true, voters: nodes } }));
    await expect
      .poll(() => opened.observationPorts.driver.look(nodes), { timeout: 60_000, interval: 1_000 })
      .toMatchObject({ members, unsafe: [] });
    expect(await clusterValues(this.service, opened.reach).missing(this.#values)).toEqual([]);
  }

  /** Takes a backup, and returns a function that restores it. */
  async backUp(): Promise<() => Promise<void>> {
    const values = new Map(this.#values);
    const [, id = ''] = /backup (\S+) is stored/.exec(await this.moult('backup dev')) ?? [];
    return async () => {
      await this.moult(`restore dev ${id} --yes`);
      this.#values = values;
      await this.expectWhole();
    };
  }

  async listRemovedVolumes() {
    const Filters = [{ Name: 'tag-key', Values: ['moult:removed-node'] }];
    const { Volumes = [] } = await this.lab.clients.ec2Reads.send(new DescribeVolumesCommand({ Filters }));
    return Volumes.toSorted((one, other) => String(one.VolumeId).localeCompare(String(other.VolumeId)));
  }

  async #listNodes() {
    const [{ nodes }, instances] = [await this.lab.describe(), await this.lab.instancesByNode()];
    return nodes.map((node) => ({ ...node, instance: instances[node.name] }));
  }

  async #writeDuring(work: () => Promise<unknown>): Promise<void> {
    await using opened = await this.lab.openForObservation();
    const members = clusterValues(this.service, opened.reach);
    const [stopping, times] = [new AbortController(), [Date.now()]];
    const running = (async () => {
      while (!stopping.signal.aborted) {
        const key = `moult/traffic/${String((this.#attempts += 1))}`;
        await members.write(new Map([[key, key]])).then(
          () => {
            this.#values.set(key, key);
            times.push(Date.now());
          },
          (error: unknown) => log(`${key} was not acknowledged: ${String(error)}`),
        );
        await sleep(1_000);
      }
    })();
    await work().finally(() => stopping.abort());
    await running;
    const gapMs = Math.max(...times.map((time, at) => (times[at + 1] ?? Date.now()) - time));
    log(`${String(times.length - 1)} writes were acknowledged, at most ${String(gapMs)} ms apart`);
    expect(times.length).toBeGreaterThan(10);
    // An election and a client's timeout fit into this. A wait for a new member does not.
    expect.soft(gapMs).toBeLessThan(30_000);
  }
}

test.each(rows.filter((row) => !isRing(row)))(
  '%s goes from 3 to 5 to 3 to 5 nodes, and restores backups of the other size',
  async (name, service) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const cluster = new Cluster(service, lab, team);
    await cluster.create();
    await cluster.resize(3, 5);
    const added = Object.values(await lab.volumes()).slice(3);
    const restoreFive = await cluster.backUp();
    await cluster.resize(5, 3);
    const removed = await cluster.listRemovedVolumes();
    expect(removed).toMatchObject(added.toSorted().map((VolumeId) => ({ VolumeId, State: 'available' })));
    await restoreFive();
    const restoreThree = await cluster.backUp();
    await cluster.resize(3, 5);
    await restoreThree();
    // The handling of kept volumes does not depend on the service.
    if (name === 'etcd') {
      await cluster.moult('destroy dev --yes');
      await cluster.moult('apply dev --yes');
      await cluster.expectWhole();
    }
    expect(await cluster.listRemovedVolumes()).toEqual(removed);
  },
  3_600_000,
);

test.each(rows.filter(isRing))(
  '%s grows from 3 to 6 nodes, does not shrink, and restores the grown ring into a new cluster',
  async (name, service) => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(service, 3, [], { imageStore });
    const cluster = new Cluster(service, lab, team);
    await cluster.create();
    await cluster.backUp();
    await cluster.resize(3, 6);
    const status = await lab.root(`${name}-1`, 'nodetool status moult_probe');
    expect.soft(status.match(/[\d.]+%/g)).toEqual(Array(6).fill('50.0%'));
    expect
      .soft(await lab.root(`${name}-1`, `journalctl -u ${name} -o cat | sed -n '/Cleaned up to/p'`))
      .toContain('moult_probe');

    expectReason({ said: await cluster.moult('restore dev --yes', 4) }, 'backup-incompatible');
    await cluster.setNodes(6, 3);
    expectReason({ said: await cluster.moult('apply dev --yes', 4) }, 'resize-refused');
    await cluster.setNodes(3, 6);

    const restore = await cluster.backUp();
    await cluster.moult('destroy dev --delete-data --yes');
    await restore();
  },
  5_400_000,
);
