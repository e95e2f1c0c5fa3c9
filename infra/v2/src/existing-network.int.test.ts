import {
  CreateNetworkInterfaceCommand,
  DeleteNetworkInterfaceCommand,
  DescribeInstancesCommand,
} from '@aws-sdk/client-ec2';
import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, phrases, scripts, takeBlock } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { countReads } from './testing/repeats.js';
import {
  addEndpoint,
  describeNetwork,
  makeOwnersNetwork,
  type OwnersNetwork,
} from './testing/owners-network.js';

const { v2 } = scripts.consul;

let lab: Laboratory;
let network: OwnersNetwork;
let before: unknown;
let subnets: string;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, 0);
  const { region } = lab.cloud;
  const block = `10.${String(await takeBlock(64, 26))}`;
  network = await makeOwnersNetwork(lab.clients.ec2, { block, region });
  subnets = network.subnets.join(',');
  before = await describeNetwork(lab.clients.ec2, network);
});

afterAll(() => lab[Symbol.asyncDispose]());

/** The service addresses by node, from the stack's output. */
const addresses = async () =>
  Object.fromEntries((await lab.describe()).nodes.map(({ name, serviceAddress }) => [name, serviceAddress]));

test('subnets from which instances could not read their secrets are refused, and nothing is created', async () => {
  await addEndpoint(lab.clients.ec2, network, { region: lab.cloud.region, service: 's3' });
  const end = await lab.type([v2, 'create', '--subnets', subnets]);
  expectReasons(end, ['no-route-to-aws']);
  expect(end.said).toContain(network.subnets.join(', '));
  expect(end.said).toMatch(/\(ec2 \w+ ssm\)/);
  expect(end.code, end.said).toBe(4);
  expect(await lab.census()).toEqual({});
});

test('a cluster is created in the private subnets of an existing VPC', async () => {
  for (const service of ['ssm', 'ec2'])
    await addEndpoint(lab.clients.ec2, network, { region: lab.cloud.region, service });
  const end = await lab.type([v2, 'create', '--subnets', subnets, '--clients', 'group']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code, end.said).toBe(0);
  const { clients } = await lab.describe();
  expect(end.said).toContain(clients?.securityGroupId ?? 'sg-missing');
  expect(await lab.census()).toEqual({
    instance: 3,
    'network-interface': 3,
    volume: 3,
    'root volume': 3,
    'launch-template': 1,
    'security-group': 2,
  });
  const command = new DescribeInstancesCommand({ InstanceIds: [...(await lab.instances())] });
  const { Reservations = [] } = await lab.clients.ec2Reads.send(command);
  const machines = Reservations.flatMap(({ Instances = [] }) => Instances);
  expect(machines.map(({ PublicIpAddress }) => PublicIpAddress)).toEqual([undefined, undefined, undefined]);
  expect(machines.map(({ SubnetId }) => SubnetId).sort()).toEqual([...network.subnets].sort());
});

test('nodes are replaced there, each under its address, with one SSH session each and few reads of S3', async () => {
  const [instances, kept] = [await lab.instances(), await addresses()];
  const { env, read } = countReads(lab.folder);
  const command = [v2, 'upgrade', '--strategy', 'replace', '--instance-type', 't3.medium'] as const;
  const end = await lab.type(command, { env });
  expect(end.code, end.said).toBe(0);
  // Count the S3 reads. The object that names the current run is read before and after the upgrade. The previous run's journal is read
  // whole, and the engine reads the new one. The Terraform state is read for planning, before and after the apply, and for the final check.
  // Admission reads the state at the start and under the engine's lease. It reads both the state and the pointer under the leases for the
  // apply, the secrets and the final check.
  expect(await read()).toEqual({ sessions: 1, pointer: 2 + 3, journal: 2, state: 4 + 5 });
  expect((await lab.instances()).filter((id) => instances.includes(id))).toEqual([]);
  expect(await addresses()).toEqual(kept);
});

// Safety rule: members identify each other by address, so data must return with its old address.
test('kept data returns with its addresses, and is refused while another resource has one of them', async () => {
  const [kept, volumes] = [await addresses(), await lab.volumes()];
  // Simulates the file that a newer Consul leaves in a cluster destroyed eight days ago, with which its servers would refuse to start.
  const note = '/var/lib/moult/data/consul/server_metadata.json';
  const leaveNote = `printf '{"last_seen_unix":%s}' "$(($(date +%s) - 8 * 86400))" >${note}`;
  await lab.root('consul-1', 'consul kv put moult/kept yes');
  for (const node of Object.keys(kept)) await lab.root(node, leaveNote);
  const gone = await lab.type([v2, 'destroy', '--yes']);
  expect(gone.code, gone.said).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({ volume: 3, snapshot: 3 });
  const PrivateIpAddress = kept['consul-2'];
  const taker = new CreateNetworkInterfaceCommand({ SubnetId: network.subnets[1], PrivateIpAddress });
  const { NetworkInterface } = await lab.clients.ec2.send(taker);
  const NetworkInterfaceId = NetworkInterface?.NetworkInterfaceId ?? '';
  const refused = await lab.type([v2, 'create']);
  expectReasons(refused, ['address-taken']);
  expect(refused.said).toMatch(new RegExp(`${NetworkInterfaceId} .*${PrivateIpAddress ?? ''}.* consul-2`));
  expect(refused.code, refused.said).toBe(4);
  await lab.clients.ec2.send(new DeleteNetworkInterfaceCommand({ NetworkInterfaceId }));
  const end = await lab.type([v2, 'create']);
  expect(end.code, end.said).toBe(0);
  expect([await addresses(), await lab.volumes()]).toEqual([kept, volumes]);
  for (const node of Object.keys(kept))
    expect(await lab.root(node, `[ -e ${note} ] || echo gone`)).toBe('gone');
  expect(await lab.root('consul-1', 'consul kv get moult/kept')).toBe('yes');
});

test('destroy removes the whole cluster, and leaves the owner’s network unchanged', async () => {
  const end = await lab.type([v2, 'destroy', '--yes', '--delete-data']);
  expect(end.code, end.said).toBe(0);
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
  expect(await describeNetwork(lab.clients.ec2, network)).toEqual(before);
});
