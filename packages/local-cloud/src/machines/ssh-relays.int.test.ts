import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createRelay } from '../link/relay.js';
import { runHostCommand } from './host-command.js';
import { startTestCloud, type TestCloud } from './testing/test-cloud.js';
import { closedTraffic, openTraffic } from './traffic-policy.js';

const [privateIp, publicIp] = ['10.62.0.10', '198.18.62.10'];
const slow = createRelay({ roundTripMs: 200 });
let relayed = 0;
let cloud: TestCloud;

beforeAll(async () => {
  cloud = await startTestCloud(62);
  await cloud.host.relaySsh?.((client, target) => {
    relayed += 1;
    slow(client, target);
  });
  await cloud.launch('i-a', 10, { publicIp });
  await cloud.settled('i-a');
});
afterAll(() => cloud[Symbol.asyncDispose]());

/** Returns the start of sshd's banner, or `silent`, and the number of connections that the relay got for it. */
async function banner(host: string): Promise<[string, number]> {
  const before = relayed;
  const socket = connect({ host, port: 22, timeout: 3000 });
  const text = await new Promise<string>((resolve, reject) => {
    socket.on('data', (data) => resolve(data.toString('utf8', 0, 7))).on('error', reject);
    socket.on('timeout', () => resolve('silent'));
  }).finally(() => socket.destroy());
  return [text, relayed - before];
}

test("SSH to an instance's private and public address passes the relay", async () => {
  expect(await banner(privateIp)).toEqual(['SSH-2.0', 1]);
  expect(await banner(publicIp)).toEqual(['SSH-2.0', 1]);
});

test('security groups still block it', async () => {
  await cloud.host.machines.setTraffic('i-a', closedTraffic);
  expect(await banner(privateIp)).toEqual(['silent', 1]);
  await cloud.host.machines.setTraffic('i-a', openTraffic);
});

test('it passes the relay after a reboot too', async () => {
  await cloud.host.machines.reboot('i-a');
  await cloud.settled('i-a');
  expect(await banner(publicIp)).toEqual(['SSH-2.0', 1]);
});

test('without a relay, connections are direct and no rule is left', async () => {
  await cloud.host.relaySsh?.(undefined);
  expect(await banner(publicIp)).toEqual(['SSH-2.0', 0]);
  expect(await runHostCommand('iptables-save', ['-t', 'nat'])).not.toContain(`${cloud.cloudId}/vpc-test/ssh`);
});
