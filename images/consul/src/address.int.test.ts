import { join } from 'node:path';
import { UnassignPrivateIpAddressesCommand } from '@aws-sdk/client-ec2';
import { connect, SshFailed } from '@moult/aws/internal';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { assignAddress, interfaceOf, launchNode, type TestNode } from '@moult/guest-files/internal/node';
import { loadDefinition } from '@moult/image-builder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from './testing/cluster.js';

let testbed: Testbed;
let address: string;
let one: TestNode;
let other: TestNode;

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
  address = `${testbed.prefix}.1.77`;
  const { imageId } = await bake(testbed, await loadDefinition(join(import.meta.dirname, '../v1')));
  const tags = {
    'consul-type': 'client',
    'moult:environment': 'addresses',
    'moult:service-address': address,
  };
  [one, other] = await Promise.all([launchNode(testbed, imageId, tags), launchNode(testbed, imageId, tags)]);
  for (const node of [one, other]) {
    const active = () => node.root('systemctl is-active moult-address.service || :');
    await eventually('the address unit', active, (state) => state === 'active');
  }
});

afterAll(() => testbed[Symbol.asyncDispose]());

/** The addresses of an instance and its route to the VPC, as its kernel reports them. */
interface ObservedAddresses {
  readonly addresses: readonly string[];
  readonly source: string;
  readonly defaultRoute: string;
  readonly noted: string;
}

async function observeAddresses(node: TestNode): Promise<ObservedAddresses> {
  const lines = await node.root(`
ip -4 -o address show scope global | sed 's/.* inet \\([0-9.]*\\).*/\\1/' | sort | tr '\\n' ' '; echo
ip -4 route get ${testbed.prefix}.1.250 | sed -n 's/.* src \\([0-9.]*\\).*/\\1/p'
ip -4 route show default
cat /run/moult/service-address 2>/dev/null || echo none`);
  const [addresses = '', source = '', defaultRoute = '', noted = ''] = lines.split('\n');
  return { addresses: addresses.trim().split(' '), source, defaultRoute, noted };
}

const until = (
  node: TestNode,
  what: string,
  so: (seen: ObservedAddresses) => boolean,
): Promise<ObservedAddresses> => eventually(what, () => observeAddresses(node), so);

const has = (seen: ObservedAddresses): boolean => seen.addresses.includes(address) && seen.noted === address;
const hasNot = (seen: ObservedAddresses): boolean =>
  !seen.addresses.includes(address) && seen.noted === 'none';

/** Identifies the instance at the service address by its SSH host key. A successful connection alone would not identify it. */
async function answering(): Promise<string> {
  for (const node of [one, other]) {
    try {
      const target = { ...node.session.target, host: address };
      await using session = await connect(target, { signal: AbortSignal.timeout(3000) });
      return session.target.name;
    } catch (error) {
      // On a host key mismatch, try the next instance.
      if (!(error instanceof SshFailed && error.failure === 'host-key')) return 'nobody';
    }
  }
  return 'a stranger';
}

const answers = (node: TestNode): Promise<string> =>
  eventually('an answer at the address', answering, (who) => who === node.instanceId);

/** The source addresses of one instance's connections to another, read from the receiver's log. */
async function readSourceAddresses(node: TestNode, by: TestNode): Promise<string> {
  const since = await by.root('date +%s');
  await node.root(`ssh-keyscan -T 5 ${by.session.target.host} 2>/dev/null | grep -q ssh-`);
  const log = `journalctl -u ssh --since=@${since} -o cat --no-pager`;
  const addresses = `grep -oE '${testbed.prefix}\\.1\\.[0-9]+' | sort -u | tr '\\n' ' '`;
  return eventually(
    'a line in the log',
    () => by.root(`${log} | ${addresses}`),
    (text) => text !== '',
  );
}

test('without a service address an instance sends from its primary address', async () => {
  for (const node of [one, other]) {
    const { host } = node.session.target;
    expect(await observeAddresses(node)).toMatchObject({ addresses: [host], source: host, noted: 'none' });
  }
});

test('an assigned address is on the interface, is the source of traffic into the VPC, and is answered', async () => {
  const before = await observeAddresses(one);
  await assignAddress(testbed, address, one.instanceId);
  const seen = await until(one, 'the address', has);
  expect(seen).toMatchObject({ source: address, defaultRoute: before.defaultRoute });
  await answers(one);
  expect(await readSourceAddresses(one, other)).toBe(address);
});

test('a reassigned address is removed from the first instance, and the second one answers', async () => {
  await assignAddress(testbed, address, other.instanceId);
  const left = await until(one, 'the address to go', hasNot);
  expect(left.source).toBe(one.session.target.host);
  const seen = await until(other, 'the address', has);
  expect(seen.source).toBe(address);
  await answers(other);
  expect(await readSourceAddresses(other, one)).toBe(address);
  expect(await readSourceAddresses(one, other)).toBe(one.session.target.host);
});

test('an address removed from the interface is restored and is the source that a peer sees', async () => {
  const device = `$(ip -4 -o address show to ${address}/32 | cut -d' ' -f2)`;
  await other.root(`ip address del ${address}/32 dev "${device}"`);
  const seen = await until(other, 'the address and its route', (now) => has(now) && now.source === address);
  expect(seen.addresses).toContain(other.session.target.host);
  expect(await readSourceAddresses(other, one)).toBe(address);
});

test('an unassigned address is on no instance, and networking still works', async () => {
  const NetworkInterfaceId = await interfaceOf(testbed, other.instanceId);
  await testbed.ec2.send(
    new UnassignPrivateIpAddressesCommand({ NetworkInterfaceId, PrivateIpAddresses: [address] }),
  );
  const left = await until(other, 'the address to go', hasNot);
  expect(left).toMatchObject({ source: other.session.target.host, addresses: [other.session.target.host] });
  expect(await answering()).toBe('nobody');
  expect(await readSourceAddresses(other, one)).toBe(other.session.target.host);
});

test('an address unassigned while moult-address is stopped is cleaned up when it starts', async () => {
  await assignAddress(testbed, address, one.instanceId);
  await until(one, 'the address', has);
  // Stop Consul too. These instances are in no cluster, so it restarts repeatedly, and each restart would start moult-address.service
  // again.
  await one.root('systemctl stop moult-await.service consul.service moult-address.service');
  const NetworkInterfaceId = await interfaceOf(testbed, one.instanceId);
  await testbed.ec2.send(
    new UnassignPrivateIpAddressesCommand({ NetworkInterfaceId, PrivateIpAddresses: [address] }),
  );
  await testbed.cloud.idle();
  expect((await observeAddresses(one)).noted).toBe(address);
  await one.root('systemctl start moult-address.service');
  const left = await until(one, 'the address to go', hasNot);
  expect(left).toMatchObject({ source: one.session.target.host, addresses: [one.session.target.host] });
  const routes = await one.root('ip -4 route show');
  expect(routes).not.toContain(address);
});
