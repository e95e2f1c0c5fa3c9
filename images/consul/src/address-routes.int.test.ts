import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, '../../guest/node/files/lib/address');
const mac = '02:00:00:00:00:05';
const facts = `meta-data/network/interfaces/macs/${mac}`;

let folder: string;
let unit: ChildProcess;

const say = (path: string, text: string): void => {
  mkdirSync(join(folder, path, '..'), { recursive: true });
  writeFileSync(join(folder, path), `${text}\n`);
};

/** Shell functions that replace the image's calls to the instance metadata service. */
const metadata = (): string => `say() { echo "$*" >&2; }
die() { say "$*"; exit 1; }
imds() { cat "${folder}/$1"; }
imds_login() { :; }
await_imds() { :; }
setting() { cat "${folder}/setting-$1"; }
imds_look() { told=$(imds "$1"); }
pause() { sleep 0.1; }
`;

/**
 * A script that sets up networking as on EC2, where only the subnet is on-link and other subnets are behind its router. In the local cloud,
 * the whole VPC is one link.
 */
const subnetOfItsOwn = `set -e
ip link add eth0 address ${mac} type veth peer name router
ip link set eth0 up
ip link set router up
ip address add 10.9.1.5/24 dev eth0
ip route add default via 10.9.1.1
exec bash "$1"`;

/** Runs a script in a new network namespace. `exec` keeps the process id, which the test uses to find that namespace. */
const inNewNetwork = 'exec unshare --net sh -c "$1" sh "$2"';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'address-'));
  writeFileSync(join(folder, 'metadata.sh'), metadata());
  writeFileSync(join(folder, 'metadata.bash'), '');
  const text = readFileSync(script, 'utf8').replaceAll(/\/(usr\/lib|run)\/moult/g, folder);
  writeFileSync(join(folder, 'address'), text);
  say('meta-data/mac', mac);
  say(`${facts}/local-ipv4s`, '10.9.1.5\n10.9.1.77');
  say(`${facts}/subnet-ipv4-cidr-block`, '10.9.1.0/24');
  say(`${facts}/vpc-ipv4-cidr-block`, '10.9.0.0/16');
  // Include a VPC CIDR block with the same prefix length as the subnet (/24). It must still be routed through the gateway, like the other
  // blocks.
  say(`${facts}/vpc-ipv4-cidr-blocks`, '10.9.0.0/16\n100.64.0.0/16\n10.10.1.0/24');
  say('setting-service-address', '10.9.1.77');
  unit = spawn('sh', ['-c', inNewNetwork, 'sh', subnetOfItsOwn, join(folder, 'address')], {
    stdio: 'ignore',
  });
});

afterEach(async () => {
  const ended = once(unit, 'close');
  unit.kill();
  await ended;
  rmSync(folder, { recursive: true });
});

const ip = (...args: string[]): string => {
  const inside = `exec nsenter --net=/proc/${String(unit.pid)}/ns/net ip -4 "$@"`;
  return execFileSync('sh', ['-c', inside, 'sh', ...args], { encoding: 'utf8' });
};

/** The kernel's route to an address: the gateway, if any, and the source address. */
const way = (to: string): string => {
  const said = ip('route', 'get', to);
  const part = (name: string): string => new RegExp(` ${name} \\S+`).exec(said)?.[0] ?? '';
  return `${part('via')}${part('src')}`.trim();
};

const ways = (): Record<string, string> => ({
  subnet: way('10.9.1.250'),
  vpc: way('10.9.2.250'),
  secondaryBlock: way('100.64.2.250'),
  smallBlock: way('10.10.1.250'),
  elsewhere: way('192.0.2.1'),
});

const withService = {
  subnet: 'src 10.9.1.77',
  vpc: 'via 10.9.1.1 src 10.9.1.77',
  secondaryBlock: 'via 10.9.1.1 src 10.9.1.77',
  smallBlock: 'via 10.9.1.1 src 10.9.1.77',
  elsewhere: 'via 10.9.1.1 src 10.9.1.5',
};
const withPrimary = {
  subnet: 'src 10.9.1.5',
  vpc: 'via 10.9.1.1 src 10.9.1.5',
  secondaryBlock: 'via 10.9.1.1 src 10.9.1.5',
  smallBlock: 'via 10.9.1.1 src 10.9.1.5',
  elsewhere: 'via 10.9.1.1 src 10.9.1.5',
};

const polling = { timeout: 15_000, interval: 200 };
const noted = (): boolean => existsSync(join(folder, 'service-address'));

test('traffic to every CIDR block of the VPC goes through the router with the service address', async () => {
  await expect.poll(noted, polling).toBe(true);
  expect(ways()).toEqual(withService);
});

test('when EC2 unassigns the service address, the primary address becomes the source for the whole VPC', async () => {
  await expect.poll(noted, polling).toBe(true);
  say(`${facts}/local-ipv4s`, '10.9.1.5');
  await expect.poll(noted, polling).toBe(false);
  expect(ways()).toEqual(withPrimary);
  await expect.poll(() => ip('address', 'show', 'eth0'), polling).not.toContain('10.9.1.77');
  expect(ways()).toEqual(withPrimary);
});

// Safety rule: peers do not recognize a member that sends from another address than its service address.
test('a service address removed from the interface is restored with its routes', async () => {
  await expect.poll(noted, polling).toBe(true);
  ip('address', 'del', '10.9.1.77/32', 'dev', 'eth0');
  expect(ip('route', 'show', 'exact', '10.9.0.0/16')).toBe('');
  await expect.poll(ways, polling).toEqual(withService);
});

test('overwritten routes are restored', async () => {
  await expect.poll(noted, polling).toBe(true);
  ip('route', 'replace', '10.9.1.0/24', 'dev', 'eth0', 'scope', 'link', 'src', '10.9.1.5');
  ip('route', 'del', '10.9.0.0/16');
  await expect.poll(ways, polling).toEqual(withService);
});
