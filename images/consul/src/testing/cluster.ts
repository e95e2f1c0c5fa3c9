import { randomBytes } from 'node:crypto';
import { poll } from '@moult/aws/internal';
import { putSecret, type Testbed } from '@moult/guest-files/internal/testbed';
import {
  assignAddress,
  attachVolume,
  createVolume,
  launchNode,
  type TestNode,
} from '@moult/guest-files/internal/node';

/** A new Consul cluster of three servers, each with a data volume and a service address. */
export interface TestCluster extends AsyncDisposable {
  readonly servers: readonly TestNode[];
  readonly addresses: readonly string[];
  readonly volumes: readonly string[];
  readonly tags: (node: string) => Record<string, string>;
}

/** The values that distinguish one test cluster from another. */
export interface ClusterIdentity {
  readonly environment: string;
  /** The last octet of the first service address, minus one. */
  readonly firstAddress: number;
  /** Secrets for the servers in Parameter Store, in addition to the gossip key. */
  readonly secrets?: Readonly<Record<string, string>>;
}

/** Creates a cluster: for all three nodes in parallel, creates the volume, launches the instance, and attaches volume and address. */
export async function createCluster(
  testbed: Testbed,
  imageId: string,
  { environment, firstAddress, secrets = {} }: ClusterIdentity,
): Promise<TestCluster> {
  const all = { 'gossip-key': randomBytes(32).toString('base64'), ...secrets };
  for (const [name, value] of Object.entries(all)) {
    await putSecret(testbed, `/moult/${environment}/consul/${name}`, value);
  }
  const tags = (node: string): Record<string, string> => ({
    Name: node,
    'moult:environment': environment,
    'moult:cluster': 'consul',
    'moult:node': node,
    'moult:servers': '3',
    'moult:secrets': Object.keys(all).join(','),
  });
  const members = await Promise.all(
    [1, 2, 3].map(async (number) => {
      const volume = await createVolume(testbed);
      const address = `${testbed.prefix}.1.${firstAddress + number}`;
      const node = await launchNode(testbed, imageId, {
        ...tags(`consul-${number}`),
        'consul-type': 'server',
        'moult:volume': volume,
        'moult:initialise': volume,
        'moult:service-address': address,
      });
      await attachVolume(testbed, volume, node.instanceId);
      await assignAddress(testbed, address, node.instanceId);
      return { node, address, volume };
    }),
  );
  return {
    servers: members.map(({ node }) => node),
    addresses: members.map(({ address }) => address),
    volumes: members.map(({ volume }) => volume),
    tags,
    [Symbol.asyncDispose]: async () => {
      for (const { node } of members) await node[Symbol.asyncDispose]();
    },
  };
}

/** Queries a member's local HTTP API and parses the JSON response. */
export async function ask<T>(node: TestNode, path: string): Promise<T> {
  return JSON.parse(await node.root(`curl -sf -m 5 http://127.0.0.1:8500/v1/${path}`)) as T;
}

/** Polls until the observed value satisfies the predicate. */
export async function eventually<T>(
  what: string,
  observe: () => Promise<T>,
  satisfies: (value: T) => boolean,
): Promise<T> {
  return poll<T>(
    async () => {
      const value = await observe();
      return satisfies(value)
        ? { kind: 'done', value }
        : { kind: 'not-yet', because: JSON.stringify(value).slice(0, 3000) };
    },
    { what, everyMs: 500, deadlineMs: 90_000 },
  );
}
