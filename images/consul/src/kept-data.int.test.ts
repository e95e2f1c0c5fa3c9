import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import {
  assignAddress,
  attachVolume,
  createVolume,
  launchNode,
  retag,
  type TestNode,
} from '@moult/guest-files/internal/node';
import { loadDefinition } from '@moult/image-builder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from './testing/cluster.js';

/** The metadata file that Consul servers write since 1.15.3: https://github.com/hashicorp/consul, agent/consul/server_metadata.go */
const note = '/var/lib/moult/data/consul/server_metadata.json';
const eightDays = 8 * 86_400;

let testbed: Testbed;
let server: TestNode;

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
  const { imageId } = await bake(testbed, await loadDefinition(join(import.meta.dirname, '../v2')));
  const volume = await createVolume(testbed);
  const address = `${testbed.prefix}.1.90`;
  server = await launchNode(testbed, imageId, {
    Name: 'consul-1',
    'moult:environment': 'test-kept',
    'moult:cluster': 'consul',
    'moult:node': 'consul-1',
    'moult:servers': '1',
    'consul-type': 'server',
    'moult:volume': volume,
    'moult:initialise': volume,
    'moult:service-address': address,
  });
  await attachVolume(testbed, volume, server.instanceId);
  await assignAddress(testbed, address, server.instanceId);
  const write = (): Promise<string> => server.root('consul kv put moult/test shed >/dev/null 2>&1; echo $?');
  await eventually('a written value', write, (code) => code === '0');
});

afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await testbed[Symbol.asyncDispose]();
});

/** Stops the server, writes the metadata file as a newer Consul would, and starts the server again. */
async function restartedWith(left: string): Promise<void> {
  await server.root(`systemctl stop consul.service
${left}
chown consul:consul ${note}; chmod 600 ${note}
systemctl start consul.service`);
  const read = (): Promise<string> => server.root('consul kv get moult/test 2>&1 || :');
  await eventually('the value of before', read, (value) => value === 'shed');
}

const ranAgo = (seconds: number): string =>
  `printf '{"last_seen_unix":%s}' "$(($(date +%s) - ${String(seconds)}))" >${note}`;
const isNoteThere = (): Promise<string> => server.root(`[ -e ${note} ] && echo there || echo gone`);

// Consul 1.8.7 does not check the file, so the test inspects what a newer version would find at startup.
test('a stale or empty server_metadata.json is removed before the server starts', async () => {
  await restartedWith(ranAgo(eightDays));
  expect(await isNoteThere()).toBe('gone');
  await restartedWith(`: >${note}`);
  expect(await isNoteThere()).toBe('gone');
});

test('a recent server_metadata.json is kept', async () => {
  await restartedWith(ranAgo(60));
  expect(await isNoteThere()).toBe('there');
});

test('nothing is removed from a volume that belongs to another node', async () => {
  await server.root(`systemctl stop consul.service; ${ranAgo(eightDays)}; systemctl stop moult-data.service`);
  await retag(testbed, server, { 'moult:node': 'consul-2' });
  const told = (): Promise<string> => server.root('. /usr/lib/moult/metadata.sh; setting node');
  await eventually('the tag on the machine', told, (node) => node === 'consul-2');
  await expect(server.root('systemctl start consul.service')).rejects.toThrow();
  const observation = `. /usr/lib/moult/metadata.sh; mount -o ro "$(volume_device "$(setting volume)")" /var/lib/moult/data`;
  await server.root(observation);
  expect(await isNoteThere()).toBe('there');
  await server.root('umount /var/lib/moult/data');
});
