import { TerminateInstancesCommand } from '@aws-sdk/client-ec2';
import { poll, withdrawInitialise } from '@moult/aws/internal';
import { judge, look } from '@moult/etcd-probe';
import {
  type ClusterHealth,
  type EtcdClient,
  type EtcdReach,
  etcdService,
  type ensureEtcdSecrets,
} from '@moult/etcd-probe/internal';
import { putSecret, type Testbed } from '@moult/guest-files/internal/testbed';
import { createVolume, launchNode, type TestNode } from '@moult/guest-files/internal/node';
import { Verbs } from './verbs.js';

/** A node with its current instance. */
export interface Place {
  readonly name: string;
  readonly address: string;
  readonly volume: string;
  readonly tags: Readonly<Record<string, string>>;
  machine: TestNode;
}

/** The environment name and the addresses of a three-node test cluster. */
export interface ClusterIdentity {
  readonly environment: string;
  /** The last octet of the first service address, minus one. */
  readonly firstAddress: number;
}

/**
 * A three-node etcd cluster in the local cloud. It is created and changed with the engine's adapters, and queried through SSH with the
 * operator's certificate.
 */
export class EtcdCluster implements AsyncDisposable {
  readonly places: readonly Place[];
  readonly #testbed: Testbed;
  readonly #secrets: ReadonlyMap<string, string>;
  readonly #verbs: Verbs;

  private constructor(
    testbed: Testbed,
    identity: ClusterIdentity,
    { secrets, places }: { readonly secrets: ReadonlyMap<string, string>; readonly places: readonly Place[] },
  ) {
    this.#testbed = testbed;
    this.#secrets = secrets;
    this.places = places;
    this.#verbs = new Verbs(testbed, identity.environment, places);
  }

  /** Creates the secrets, volumes and instances, attaches each node's volume and address, and bootstraps the cluster. */
  static async create(testbed: Testbed, imageId: string, identity: ClusterIdentity): Promise<EtcdCluster> {
    const { environment, firstAddress } = identity;
    const nodes = [1, 2, 3].map((number) => ({
      name: `etcd-${String(number)}`,
      serviceAddress: `${testbed.prefix}.1.${String(firstAddress + number)}`,
    }));
    const secrets = await makeSecrets(testbed, environment, nodes);
    const tags = etcdService.instanceTags(nodes);
    const places = await Promise.all(
      nodes.map(async ({ name, serviceAddress: address }): Promise<Place> => {
        const volume = await createVolume(testbed);
        const own = { ...tags, ...tagsOf(environment, { name, address, volume }) };
        return { name, address, volume, tags: own, machine: await launchNode(testbed, imageId, own) };
      }),
    );
    const cluster = new EtcdCluster(testbed, identity, { secrets, places });
    await Promise.all(places.map((place) => cluster.#verbs.takeOver(place, 'form')));
    const machines = places.map(({ machine }) => machine.instanceId);
    await withdrawInitialise({ ec2: testbed.ec2, now: Date.now }, machines, {
      notAfter: Date.now() + 20_000,
    });
    return cluster;
  }

  place(name: string): Place {
    const found = this.places.find((one) => one.name === name);
    if (found === undefined) throw new Error(`there is no node ${name}`);
    return found;
  }

  /** A client for a node's member, through an SSH tunnel. The member's certificate must have the node's name. */
  client(name: string): Promise<EtcdClient> {
    const reach: EtcdReach = {
      nodes: this.places.map((one) => one.name),
      forward: (node, port) =>
        Promise.resolve(() => this.place(node).machine.session.forward('127.0.0.1', port)),
      secrets: () => Promise.resolve(this.#secrets),
      now: Date.now,
    };
    return etcdService.member(reach, name);
  }

  async look(): Promise<ClusterHealth> {
    const clients = await Promise.all(this.places.map(({ name }) => this.client(name)));
    return judge(await look(clients, { now: Date.now }));
  }

  /** Polls until the cluster is healthy. */
  async healthy(): Promise<ClusterHealth> {
    return poll<ClusterHealth>(
      async () => {
        const health = await this.look();
        return health.kind === 'healthy'
          ? { kind: 'done', value: health }
          : { kind: 'not-yet', because: JSON.stringify(health.reasons).slice(0, 400) };
      },
      { what: 'a healthy cluster', everyMs: 300, deadlineMs: 90_000 },
    );
  }

  /** Replaces a node's instance as an upgrade does: launches the new one first, then moves the volume and the address. */
  async replace(name: string, imageId: string): Promise<void> {
    const place = this.place(name);
    const old = place.machine;
    place.machine = await launchNode(this.#testbed, imageId, place.tags);
    await this.#verbs.giveUp(place, old);
    await this.#verbs.takeOver(place, 'rejoin');
    await this.#end(old);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { machine } of this.places) await this.#end(machine);
  }

  /** Terminates an instance at once, because one host can run only about twenty local cloud instances across all tests. */
  async #end(machine: TestNode): Promise<void> {
    await machine[Symbol.asyncDispose]();
    await this.#testbed.ec2.send(new TerminateInstancesCommand({ InstanceIds: [machine.instanceId] }));
  }
}

/** Creates the secrets as `moult create` does, and returns them. */
async function makeSecrets(
  testbed: Testbed,
  environment: string,
  nodes: Parameters<typeof etcdService.instanceTags>[0],
): Promise<ReadonlyMap<string, string>> {
  const kept = new Map<string, string>();
  const store: Parameters<typeof ensureEtcdSecrets>[0] = {
    list: () => Promise.resolve([]),
    deleteAll: () => Promise.reject(new Error('there is nothing to delete')),
    ensure: async (name, make) => {
      kept.set(name, make());
      await putSecret(testbed, `/moult/${environment}/etcd/${name}`, kept.get(name) ?? '');
      return 'created';
    },
  };
  await etcdService.ensureSecrets(store, nodes, Date.now());
  return kept;
}

function tagsOf(
  environment: string,
  { name, address, volume }: Pick<Place, 'name' | 'address' | 'volume'>,
): Record<string, string> {
  return {
    Name: name,
    'moult:environment': environment,
    'moult:cluster': 'etcd',
    'moult:node': name,
    'moult:volume': volume,
    'moult:service-address': address,
  };
}
