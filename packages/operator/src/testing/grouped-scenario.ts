import type { GroupSurvey } from '@moult/aws/internal';
import { done } from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { MemberReplacement } from '@moult/service';
import type { AdoptedSession } from '../adopted/adopted-session.js';
import {
  type AdoptedCluster,
  type MemberNode,
  readAdopted,
  writeAdopted,
} from '../adopted/cluster/record.js';
import { Roster } from '../adopted/cluster/roster.js';
import { GroupConnection, type GroupParts } from '../adopted/group-connection.js';
import type { AdoptedOptions } from '../adopted/managed-adopted.js';
import type { SurveyedMachine } from '../adopted/survey/machines.js';
import { runRecordsOf } from '../adopted/with-adopted-lease.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { journalOf } from '../state/current-run.js';
import { adoptedAccount } from './adopted-account.js';
import { managedOf } from './adopted-scenario.js';
import { MemoryScalingGroup } from './memory-scaling-group.js';
import { recordedSession } from './recorded-session.js';

const image = {
  ImageId: 'ami-2',
  Name: 'kv-2',
  State: 'available',
  Architecture: 'x86_64',
  CreationDate: '2026-01-01T00:00:00Z',
};

/** Three simulated members in an Auto Scaling group whose template has version 2. The record and the runs are in a bucket in memory. */
export class GroupedScenario extends Scenario {
  /** The part of the group that suspends and resumes processes. */
  readonly api: MemoryScalingGroup = new MemoryScalingGroup('kv', []);
  readonly account: ReturnType<typeof adoptedAccount>;
  /** The reasons with which the service refuses the strategy. */
  serviceBlockers: readonly string[] = [];
  refresh: GroupSurvey['refresh'] = 'none';
  /** The servers on each machine, and its data volumes. */
  machine: { servers: string[]; data: object[] } = { servers: ['consul'], data: [] };
  /** The nodes that were asked to step down. Omit if the service cannot. */
  stepDowns: string[] | undefined;

  constructor() {
    super({ seed: 1, nodes: 3, strategy: 'group' });
    Object.assign(this.api, { suspended: this.world.group.suspended });
    const { clients, folder } = recordedSession({ DescribeImagesCommand: { Images: [image] } }).session;
    const now = (): Date => new Date(this.world.time.now);
    this.account = { ...adoptedAccount(), clients, folder, now, cloud: this.api.cloud };
  }

  /** Writes the record of an adoption. */
  async adopt(): Promise<this> {
    const nodes = [...this.world.cloud.machines.keys()].map((id) => this.#describeNode(id));
    const login = { user: 'admin', keyPair: null, reachedAt: 'private' } as const;
    const cluster = {
      version: 1,
      name: 'kv',
      service: 'consul',
      unit: 'consul',
      login,
      terraform: 'none',
      nodes,
    } as const;
    await writeAdopted(this.account.clients.s3, this.account.stateBucket, cluster);
    return this;
  }

  async readRecord(): Promise<AdoptedCluster> {
    const cluster = await readAdopted(this.account.clients.s3, this.account.stateBucket, 'kv');
    if (cluster === null) throw new Error('The cluster is not adopted.');
    return cluster;
  }

  /** Opens the cluster from its stored record, as a new command does. */
  async open(
    options: AdoptedOptions = { templateVersion: '2', serviceVersion: '2' },
  ): Promise<ManagedCluster> {
    const { account, world } = this;
    const cluster = await this.readRecord();
    const roster = new Roster(cluster);
    const { ports } = this.hands();
    const connection = { nodes: [], now: () => world.time.now };
    const group = new GroupConnection({
      ...this.#createParts(),
      account,
      roster,
      connection,
    } as unknown as GroupParts);
    // Like the real observer, this one lists only the instances of the roster.
    const eyes: typeof ports.eyes = {
      ...ports.eyes,
      cloud: async (...query) => {
        const cloud = await ports.eyes.cloud(...query);
        return {
          ...cloud,
          instances: cloud.instances.filter(({ id }) =>
            group.cluster.nodes.some(({ instance }) => instance === id),
          ),
        };
      },
    };
    const opened = {
      group,
      connection,
      service: {},
      observationPorts: { ...ports, eyes },
      rules: () => this.rules,
      ports: (run: string) => ({ ...ports, eyes, journal: journalOf(runRecordsOf(account, cluster), run) }),
    };
    return managedOf({ account, cluster, opened } as unknown as AdoptedSession, options);
  }

  #createParts(): Pick<GroupParts, 'client' | 'identify' | 'inspect' | 'replacement' | 'units'> {
    const { group, successors } = this.world;
    const launch = {
      source: { template: 'lt-kv', version: '2' },
      image: 'ami-2',
      isSpot: false,
      devices: ['/dev/sdb'],
    };
    return {
      client: {
        survey: () => Promise.resolve({ group: group.look(), launch, refresh: this.refresh }),
        change: (effect) => Promise.resolve(group.carryOut(effect)),
        [Symbol.dispose]: () => undefined,
      },
      identify: (id) =>
        Promise.resolve('name' in successors.identify(id) ? this.#describeNode(id) : 'no server answers'),
      inspect: (id) => {
        const { servers, data } = this.machine;
        const machine = { servers, server: { service: 'consul', volumes: ['vol-data'] } };
        return Promise.resolve({ instance: { id, data }, machine } as unknown as SurveyedMachine);
      },
      units: {
        control: ({ instance }) => {
          Object.assign(this.world.cloud.machines.get(instance) ?? {}, { service: 'stopped' });
          return Promise.resolve(done());
        },
      },
      replacement: this.#createReplacement(),
    };
  }

  #createReplacement(): MemberReplacement {
    const { service, successors } = this.world;
    const stepDown = (_: unknown, node: string): Promise<void> => {
      this.stepDowns?.push(node);
      service.transfer(node, service.voters.find((one) => one !== node) ?? '');
      return Promise.resolve();
    };
    return {
      findBlockers: () => Promise.resolve(this.serviceBlockers),
      removePeer: async ({ address, running }) => {
        await running?.stop();
        const outcome = successors.removePeer({ kind: 'remove-peer', address });
        if (outcome.kind !== 'done') throw new Error(outcome.because);
      },
      ...(this.stepDowns && { stepDown }),
    };
  }

  #describeNode(instance: string): MemberNode {
    const { node: name = '', zone = '', mounted } = this.world.cloud.machines.get(instance) ?? {};
    return {
      name,
      instance,
      zone,
      address: this.world.successors.findAddress(name),
      volume: mounted ?? '',
      group: 'kv',
      data: '/srv/kv',
      mount: { at: '/', uuid: '', type: 'ext4', options: 'defaults' },
      api: { scheme: 'http', host: '127.0.0.1', port: 8500 },
    };
  }
}
