import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { DescribeSecurityGroupsCommand, type SecurityGroup } from '@aws-sdk/client-ec2';
import { expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OwnersTraffic, writesWhileOut } from './owners-traffic.js';
import { type Ended, OwnersCluster } from './owners-cluster.js';

let owner: OwnersCluster;
let application: OwnersTraffic;

beforeAll(async () => {
  owner = await OwnersCluster.make('consul', (line) => process.stdout.write(`${line}\n`));
  application = new OwnersTraffic(
    'consul',
    Object.values(await owner.nodes()).map(({ address }) => address),
    owner.token,
  );
  await application.served();
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

const code = ({ code: exit, said }: Ended): string => (exit === 0 ? 'done' : `${String(exit)}: ${said}`);

const upgrade = async (onLine?: (line: string) => void): Promise<string> =>
  code(await owner.moult(['cluster', 'upgrade', 'kv', '--image', owner.images.v2], onLine));

const adopt = [
  ...['adopt', 'kv', '--names', 'consul-a,consul-b,consul-c', '--reached-at', 'private'],
  ...['--terraform', 'ignores-ami', '--yes'],
];

// Safety rule: without ACL permissions, Moult can neither take a snapshot nor verify the data.
test('a token that the servers do not know is refused', async () => {
  const unknown = await owner.moult(adopt, undefined, { CONSUL_HTTP_TOKEN: randomUUID() });
  expect(unknown.code, unknown.said).toBe(4);
  expectReason(unknown, 'not-let-in');
  expect(unknown.said).toContain('CONSUL_HTTP_TOKEN');
});

test('Terraform-managed Consul servers with ACLs are adopted by name', async () => {
  expect(code(await owner.moult(adopt))).toBe('done');
});

test('a program that reads the Consul CLI’s variables reaches the servers through a tunnel', async () => {
  const observation = `fetch(process.env.CONSUL_HTTP_ADDR + '/v1/status/peers').then(async (answer) => console.log(await answer.text()))`;
  const end = await owner.moult(['cluster', 'connect', 'kv', '--', process.execPath, '-e', observation]);
  expect(code(end)).toBe('done');
  const servers = Object.values(await owner.nodes()).map(({ address }) => `${address}:8300`);
  expect((JSON.parse(end.data) as string[]).toSorted()).toEqual(servers.toSorted());
});

/**
 * Polls the security group of the trial instance (the temporary instance that tests a new image) until `until` settles, and returns its
 * last state.
 */
async function trialGroup(until: Promise<unknown>): Promise<SecurityGroup | undefined> {
  let last: SecurityGroup | undefined;
  const over = new AbortController();
  void until.finally(() => over.abort());
  while (!over.signal.aborted) {
    const { SecurityGroups = [] } = await owner.place.clients.ec2Reads.send(
      new DescribeSecurityGroupsCommand({}),
    );
    last = SecurityGroups.find(({ GroupName = '' }) => GroupName.startsWith('moult-image-check')) ?? last;
    await sleep(500);
  }
  return last;
}

const unit = '/etc/systemd/system/consul.service';

// Safety rule: a member never starts without its data. The image in this test would start Consul without the data volume at its second
// boot.
test('an image with the service enabled and no fstab line is refused before any server stops', async () => {
  const image = await owner.derive(owner.images.v2, 'consul-unguarded', "sed -i '/consul-data/d' /etc/fstab");
  const refused = await owner.moult(['cluster', 'upgrade', 'kv', '--image', image]);
  expect(refused.code, refused.said).toBe(4);
  expectReason(refused, 'image-starts-without-data');
  expect(refused.said).not.toContain('take-down');
});

// Safety rule: the instance that tests a new image must not reach the cluster, because with a copy of a member's data it would impersonate
// that member.
test('an image is tested on a trial instance that never contacts the servers', async () => {
  // Make the image bind Consul to its instance's own address, which differs on the test instance. The node's user data waits for the data
  // volume.
  const ownAddress = `sed -i 's/-config-dir=.*/& -bind=\${OWN}/; /^User=/a EnvironmentFile=-/run/own\\nExecStartPre=+/usr/local/bin/own' ${unit}
printf '%s\\n' '#!/bin/sh' '[ -e /run/own ] || echo "OWN=$(hostname -I | cut -d" " -f1)" >/run/own' >/usr/local/bin/own
chmod 755 /usr/local/bin/own`;
  const image = await owner.derive(owner.images.v2, 'consul-own-address', ownAddress);
  const trial = owner.moult(['cluster', 'check-image', 'kv', '--image', image]);
  const group = await trialGroup(trial);
  expect(code(await trial)).toBe('done');
  expect(group?.IpPermissionsEgress).toEqual([]);
  expect(new Set(group?.IpPermissions?.map(({ FromPort, ToPort }) => [FromPort, ToPort].join()))).toEqual(
    new Set(['22,22']),
  );
  const { data } = await owner.moult(['cluster', 'status', 'kv', '--json']);
  const { members } = JSON.parse(data) as { members: { answer: { voters: string[] } }[] };
  expect(members.map(({ answer }) => answer.voters.length)).toEqual([3, 3, 3]);
});

test('the servers get a new operating system, are rolled back, and are upgraded again', async () => {
  const out = writesWhileOut({ writes: () => application.writes });
  expect(await upgrade(out.onLine)).toBe('done');
  expect(out.counts).toHaveLength(3);
  // This Consul version cannot transfer leadership, so writes are unavailable during the election.
  expect(out.counts.filter((writes) => writes > 0).length).toBeGreaterThan(1);
  expect(code(await owner.moult(['cluster', 'rollback', 'kv']))).toBe('done');
  expect(await upgrade()).toBe('done');
  expect(await owner.drift()).toBe('nothing');
});

test('no acknowledged write of their applications was lost', async () => {
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
});
