import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runHostCommand } from './host-command.js';
import { line, lineOf, polling, type Line } from './testing/line.js';
import { startTestCloud, type TestCloud } from './testing/test-cloud.js';
import { untilListening } from './testing/until-listening.js';
import { closedTraffic, openTraffic, type TrafficPolicy, type TrafficRule } from './traffic-policy.js';
import { hooks } from './traffic-text.js';

let cloud: TestCloud;
const endpoint = createServer((socket) => socket.resume().end('endpoint'));
beforeAll(async () => {
  await new Promise<void>((listening) => endpoint.listen(0, '127.0.0.1', listening));
  cloud = await startTestCloud(206, undefined, (endpoint.address() as AddressInfo).port);
  for (const [id, last] of [
    ['i-a', 10],
    ['i-b', 11],
  ] as const) {
    await cloud.launch(id, last, { publicIp: `198.18.206.${last}` });
    await cloud.settled(id);
    await cloud.run(id, echo());
  }
});
afterAll(async () => {
  await cloud[Symbol.asyncDispose]();
  endpoint.close();
});

/** Returns shell code that starts line echo servers on ports 7000 and 7001. */
function echo(): string {
  const program = `use IO::Socket::INET; $SIG{CHLD}="IGNORE"; $s = IO::Socket::INET->new(LocalPort => shift, Listen => 50, ReuseAddr => 1); while (1) { $c = $s->accept or next; next if fork; while (<$c>) { print $c $_; $c->flush } exit }`;
  const start = (port: number) => `setsid perl -e '${program}' ${port} >/dev/null 2>&1 </dev/null &`;
  return `${start(7000)} ${start(7001)} ${untilListening(7000, 7001)}`;
}

const tcp = (port: number, peer: string): TrafficRule => ({
  match: { kind: 'ports', protocol: 'tcp', from: port, to: port },
  peer,
});
const everywhere = '0.0.0.0/0';
const closedBut = (change: Partial<TrafficPolicy>): TrafficPolicy => ({ ...closedTraffic, ...change });
const set = (id: string, policy: TrafficPolicy) => cloud.host.machines.setTraffic(id, policy);

/** Whether an instance gets an echo from a port. A TCP connect alone would prove nothing. */
async function reaches(
  from: string,
  address: string,
  port = 7000,
  ms: number = polling.comes,
): Promise<boolean> {
  const ask = `timeout ${ms / 1000} bash -c 'exec 3<>/dev/tcp/${address}/${port}; echo hello >&3; head -n 1 <&3' 2>/dev/null`;
  return (await cloud.run(from, ask)).output.trim() === 'hello';
}

/** Whether an instance gets no echo from a port. */
async function isKeptFrom(from: string, address: string, port = 7000): Promise<boolean> {
  return !(await reaches(from, address, port, polling.staysAway));
}

/** Makes an instance connect to this host and echo every line back. */
async function lineFrom(id: string, server: Server): Promise<Line> {
  const { port } = server.address() as AddressInfo;
  const connected = once(server, 'connection', { signal: AbortSignal.timeout(polling.comes) });
  const back = `exec 3<>/dev/tcp/${operatorsAddress}/${port}; cat <&3 >&3`;
  await cloud.run(id, `setsid bash -c '${back}' >/dev/null 2>&1 </dev/null &`);
  const [socket] = (await connected) as [Socket];
  return lineOf(socket);
}

/** Whether this host gets an echo over a new connection. */
async function hostReaches(address: string, port = 7000): Promise<boolean> {
  const open = line(address, port);
  const answered = await open.answers();
  open.close();
  return answered;
}

/** Whether this host gets no echo over a new connection. */
async function hostIsKeptFrom(address: string, port = 7000): Promise<boolean> {
  const open = line(address, port);
  const silent = await open.isSilent();
  open.close();
  return silent;
}

/** Returns the response that an instance gets from the cloud's endpoint. The proxy waits for a request, to tell HTTP from HTTPS. */
async function endpointFrom(id: string): Promise<string> {
  const { port } = endpoint.address() as AddressInfo;
  return (await cloud.run(id, `bash -c 'exec 3<>/dev/tcp/10.206.0.1/${port}; echo GET >&3; head -c 8 <&3'`))
    .output;
}

const [a, b] = ['10.206.0.10', '10.206.0.11'];
const operatorsAddress = '10.206.0.1';
const operator = `${operatorsAddress}/32`;

test('the self-test finds that this host enforces rules', () => {
  expect(cloud.host.enforcement).toEqual({ kind: 'enforced' });
});

test('a closed machine admits nothing, but still reaches metadata, DNS and the endpoint', async () => {
  await set('i-a', closedTraffic);
  expect(await hostIsKeptFrom(a)).toBe(true);
  expect(await isKeptFrom('i-b', a)).toBe(true);
  expect(await isKeptFrom('i-a', b)).toBe(true);
  const imds = 'curl -s -m 2 -o /dev/null -w %{http_code} http://169.254.169.254/';
  expect((await cloud.run('i-a', imds)).output).toBe('401');
  expect(await endpointFrom('i-a')).toBe('endpoint');
});

test('ingress: by address and port, from machines and from this host', async () => {
  await set('i-a', closedBut({ ingress: [tcp(7000, `${b}/32`)] }));
  expect(await reaches('i-b', a)).toBe(true);
  expect(await isKeptFrom('i-b', a, 7001)).toBe(true);
  expect(await hostIsKeptFrom(a)).toBe(true);
  await set('i-a', closedBut({ ingress: [tcp(7000, operator)] }));
  expect(await isKeptFrom('i-b', a)).toBe(true);
  expect(await hostReaches(a)).toBe(true);
  // The same rules apply to the public address.
  expect(await hostReaches('198.18.206.10')).toBe(true);
  expect(await hostIsKeptFrom('198.18.206.10', 7001)).toBe(true);
});

test("ingress: a machine that connects to a public address is seen by its own public address, not this host's", async () => {
  await set('i-a', closedBut({ ingress: [tcp(7000, operator), tcp(7000, `${b}/32`)] }));
  expect(await isKeptFrom('i-b', '198.18.206.10')).toBe(true);
  await set('i-a', closedBut({ ingress: [tcp(7000, '198.18.206.11/32')] }));
  expect(await reaches('i-b', '198.18.206.10')).toBe(true);
  // A rule for a specific public address must not match a caller that has no public address.
  await cloud.host.machines.setPublicAddress('i-b', undefined);
  expect(await isKeptFrom('i-b', '198.18.206.10')).toBe(true);
  await set('i-a', closedBut({ ingress: [tcp(7000, everywhere)] }));
  expect(await reaches('i-b', '198.18.206.10')).toBe(true);
  // The result must not depend on the order in which public addresses were assigned.
  await cloud.host.machines.setPublicAddress('i-b', '198.18.206.11');
  await cloud.host.machines.setPublicAddress('i-a', undefined);
  await cloud.host.machines.setPublicAddress('i-a', '198.18.206.10');
  await set('i-a', closedBut({ ingress: [tcp(7000, '198.18.206.11/32')] }));
  expect(await reaches('i-b', '198.18.206.10')).toBe(true);
});

test('egress: traffic without a rule does not arrive', async () => {
  await set('i-a', closedBut({ egress: [tcp(7000, `${b}/32`)] }));
  expect(await reaches('i-a', b)).toBe(true);
  expect(await isKeptFrom('i-a', b, 7001)).toBe(true);
  await set('i-a', closedTraffic);
  expect(await isKeptFrom('i-a', b)).toBe(true);
});

test('icmp: a type may pass where nothing else does', async () => {
  const ping = async () => (await cloud.run('i-b', `ping -c 1 -W 1 ${a}`)).exitCode === 0;
  await set('i-a', closedTraffic);
  expect(await ping()).toBe(false);
  await set('i-a', closedBut({ ingress: [{ match: { kind: 'icmp', type: 8 }, peer: `${b}/32` }] }));
  expect(await ping()).toBe(true);
  expect(await isKeptFrom('i-b', a)).toBe(true);
  await set('i-a', closedBut({ ingress: [{ match: { kind: 'icmp', type: 13 }, peer: `${b}/32` }] }));
  expect(await ping()).toBe(false);
});

test('a tracked connection outlives its rule, a new one does not begin', async () => {
  await set('i-a', closedBut({ ingress: [tcp(7000, operator)], egress: openTraffic.egress }));
  const open = line(a);
  expect(await open.answers()).toBe(true);
  await set('i-a', closedTraffic);
  expect(await hostIsKeptFrom(a)).toBe(true);
  expect(await open.answers()).toBe(true);
  open.close();
});

test('an untracked connection ends with its rule, at once', async () => {
  // The replies of the incoming connection match the egress rule, which must not turn it into a tracked connection that outlives its
  // ingress rule.
  await set('i-a', closedBut({ ingress: [tcp(7000, everywhere)], egress: openTraffic.egress }));
  const open = line(a);
  expect(await open.answers()).toBe(true);
  await set('i-a', closedBut({ egress: openTraffic.egress }));
  expect(await open.isSilent()).toBe(true);
  open.close();
});

test('an untracked connection is blocked without its rule, and resumes with it', async () => {
  await set('i-a', openTraffic);
  const open = line(a);
  expect(await open.answers()).toBe(true);
  await set('i-a', closedBut({ ingress: [tcp(7001, everywhere)], egress: openTraffic.egress }));
  expect(await open.isSilent()).toBe(true);
  await set('i-a', closedBut({ ingress: [tcp(7000, everywhere)], egress: openTraffic.egress }));
  expect(await open.answers()).toBe(true);
  open.close();
});

test('what a machine has opened outlives its egress rule when it is tracked, and ends with it when it is not', async () => {
  // Echo only the first line, because two echoing peers would loop forever.
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', (text) => socket.write(text));
  });
  await once(server.listen(0, operatorsAddress), 'listening');
  const { port } = server.address() as AddressInfo;
  const out = (peer: string) => ({ egress: [tcp(port, peer)] });
  // Even with egress to anywhere, a connection is tracked unless ingress is also open to anywhere. AWS: "that flow of traffic is tracked".
  for (const narrow of [closedBut(out(operator)), closedBut(out(everywhere))]) {
    await set('i-a', narrow);
    const tracked = await lineFrom('i-a', server);
    expect(await tracked.answers()).toBe(true);
    await set('i-a', closedTraffic);
    expect(await isKeptFrom('i-a', operatorsAddress, port)).toBe(true);
    expect(await tracked.answers()).toBe(true);
    tracked.close();
  }
  await set('i-a', { ...openTraffic, ...out(everywhere) });
  const untracked = await lineFrom('i-a', server);
  expect(await untracked.answers()).toBe(true);
  await set('i-a', { ...openTraffic, egress: [] });
  expect(await untracked.isSilent()).toBe(true);
  untracked.close();
  server.close();
});

test('a partition breaks tracked connections too, and heals', async () => {
  const rules = { ingress: [tcp(7000, operator), tcp(7000, `${b}/32`)] };
  await set('i-a', closedBut(rules));
  const open = line(a);
  expect(await open.answers()).toBe(true);
  await set('i-a', closedBut({ ...rules, operator: 'cut-off' }));
  expect(await open.isSilent()).toBe(true);
  expect(await reaches('i-b', a)).toBe(true);
  await set('i-a', closedBut({ ...rules, cutOff: [b] }));
  expect(await isKeptFrom('i-b', a)).toBe(true);
  expect(await hostReaches(a)).toBe(true);
  await set('i-a', closedBut(rules));
  expect(await reaches('i-b', a)).toBe(true);
  open.close();
});

test("a machine cut off from the operator cannot reach that address, except for the cloud's services", async () => {
  const server = createServer((socket) => socket.pipe(socket)).listen(0, '10.206.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await set('i-a', openTraffic);
  expect(await reaches('i-a', '10.206.0.1', port)).toBe(true);
  await set('i-a', { ...openTraffic, operator: 'cut-off' });
  expect(await isKeptFrom('i-a', '10.206.0.1', port)).toBe(true);
  expect(await endpointFrom('i-a')).toBe('endpoint');
  await set('i-a', openTraffic);
  expect(await reaches('i-a', '10.206.0.1', port)).toBe(true);
  server.close();
});

test('the rules hold after a reboot, and a change made while the machine was down holds from its start', async () => {
  await set('i-a', closedBut({ ingress: [tcp(7000, operator)] }));
  await cloud.host.machines.reboot('i-a');
  await cloud.run('i-a', echo());
  expect(await hostReaches(a)).toBe(true);
  expect(await isKeptFrom('i-b', a)).toBe(true);
  await cloud.host.machines.stop('i-a', { graceSeconds: 20 });
  await set('i-a', closedBut({ ingress: [tcp(7000, `${b}/32`)] }));
  await cloud.host.machines.start('i-a');
  await cloud.run('i-a', echo());
  expect(await hostIsKeptFrom(a)).toBe(true);
  expect(await reaches('i-b', a)).toBe(true);
});

test("a guest's own firewall rules are kept, but cannot bypass the policy", async () => {
  const tables = async () =>
    (await execa('docker', ['inspect', '-f', '{{.State.Pid}}', `lc-${cloud.cloudId}-i-a`])).stdout;
  const inside = async (...args: string[]) =>
    runHostCommand('nsenter', ['-t', await tables(), '-n', ...args]);
  await inside('iptables', '-t', 'mangle', '-A', 'INPUT', '-p', 'tcp', '--dport', '1', '-j', 'ACCEPT');
  await inside('iptables', '-F');
  await inside('iptables', '-P', 'INPUT', 'ACCEPT');
  expect(await hostIsKeptFrom(a)).toBe(true);
  await set('i-a', openTraffic);
  expect(await hostReaches(a)).toBe(true);
  const saved = await inside('iptables-save', '-t', 'mangle');
  expect(saved.split('\n').filter((rule) => rule.startsWith('-A INPUT'))).toHaveLength(1);
  // The rule that jumps to the security group chain must exist only once, however often the policy was updated.
  expect(saved.split('\n').filter((rule) => rule === '-A PREROUTING -i eth0 -j LC-IN')).toHaveLength(1);
});

test('a machine is closed until it gets a policy', async () => {
  const untold = await cloud.launch('i-untold', 15, { traffic: 'untold' });
  await cloud.settled('i-untold');
  await cloud.run('i-untold', echo());
  expect(await isKeptFrom('i-a', untold)).toBe(true);
  await set('i-untold', openTraffic);
  expect(await reaches('i-a', untold)).toBe(true);
  await cloud.host.machines.remove('i-untold');
});

test('a machine that is started while it runs has each of its hooks once', async () => {
  await cloud.host.machines.start('i-a');
  const pid = (await execa('docker', ['inspect', '-f', '{{.State.Pid}}', `lc-${cloud.cloudId}-i-a`])).stdout;
  const table = await runHostCommand('nsenter', ['-t', pid.trim(), '-n', 'iptables-save', '-t', 'mangle']);
  expect(table.split('\n').filter((line) => hooks.includes(line))).toEqual(hooks);
});
