import { GetSubnetCidrReservationsCommand } from '@aws-sdk/client-ec2';
import { ClusterSecrets } from '@moult/aws/internal';
import { loadDefinition } from '@moult/image-builder';
import { join } from 'node:path';
import { createBuildSubnet, expectReason } from '@moult/laboratory';
import { provideImage, workspace } from '@moult/rehearsal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { ApplicationMachine } from './application-machine.js';
import { Company, outcome } from './company.js';
import { nodesWithoutWrites } from './silent-turns.js';
import { agentConfiguration } from './guide.js';

const [before, after] = ['infra/v2', 'infra/examples/releases/v3'] as const;

const issuedSchema = z.object({ files: z.record(z.string(), z.string()) });
const appliedSchema = z.object({
  orders: z.string(),
  shop: z.string(),
  stranger: z.string(),
  addresses: z.array(z.string()).length(3),
  names: z.record(z.string(), z.array(z.string())),
});

let company: Company;
let application: ApplicationMachine;
let stranger: ApplicationMachine;
let applied: z.infer<typeof appliedSchema>;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** The CIDR reservations in the company's subnets. */
async function reservations(): Promise<readonly string[]> {
  const asked = company.network.subnets.map(async (SubnetId) => {
    const command = new GetSubnetCidrReservationsCommand({ SubnetId });
    const { SubnetIpv4CidrReservations = [] } = await company.place.clients.ec2Reads.send(command);
    return SubnetIpv4CidrReservations.flatMap(({ Cidr }) => Cidr ?? []);
  });
  return (await Promise.all(asked)).flat();
}

/** The configuration that the guide's commands write for the application's own Consul agent. */
async function ownAgent(): Promise<string> {
  const read = async (cluster: string, name: string): Promise<string> => {
    const of = new ClusterSecrets(company.place.clients.ssm, { environment: 'live', cluster });
    return (await of.read([name])).get(name) ?? '';
  };
  return agentConfiguration({
    'consul/gossip-key': await read('consul', 'gossip-key'),
    'consul-outputs/addresses': await read('consul-outputs', 'addresses'),
  });
}

/** Starts Consul on the application's machine, as its package does. */
async function startAgent(configuration: string): Promise<void> {
  await application.run(`install -d -o consul -g consul /opt/consul /etc/consul.d
cat >/etc/consul.d/agent.json <<'END'
${configuration}
END
systemd-run --quiet --unit agent --uid consul /usr/local/bin/consul agent -config-dir=/etc/consul.d -data-dir=/opt/consul`);
}

beforeAll(async () => {
  company = await Company.make(say);
  const { signal } = new AbortController();
  const { clients } = company.place;
  const subnetId = await createBuildSubnet(clients.ec2);
  for (const version of ['v2', 'v3']) {
    const definition = await loadDefinition(join(workspace, 'images/consul', version));
    await provideImage(definition, {
      clients,
      watch: () => undefined,
      signal,
      sourceKind: 'debian',
      subnetId,
    });
  }
});

afterAll(() => company[Symbol.asyncDispose]());

test('a cluster is created in private subnets, with names in the company’s zone and its addresses reserved', async () => {
  const created = await company.type(before, [
    ...['create', '--subnets', company.network.subnets.join(','), '--clients', 'group'],
    ...['--hosted-zone', company.network.zone, '--domain', 'kv', '--reserve-addresses'],
  ]);
  expect(outcome(created)).toBe('done');
  expect(await company.publicAddresses('consul')).toEqual([null, null, null]);
});

test('an application writes through its own agent, and one in another security group cannot connect', async () => {
  applied = appliedSchema.parse(await company.applyApplications('consul'));
  const { addresses } = applied;
  expect((await reservations()).toSorted()).toEqual(addresses.map((one) => `${one}/32`).toSorted());
  expect(applied.names).toEqual({
    'kv.company.example': addresses.toSorted(),
    'consul-1.kv.company.example': addresses.slice(0, 1),
    'consul-2.kv.company.example': addresses.slice(1, 2),
    'consul-3.kv.company.example': addresses.slice(2),
  });
  application = new ApplicationMachine(await company.logIn(applied.orders));
  stranger = new ApplicationMachine(await company.logIn(applied.stranger));
  await startAgent(await ownAgent());
  await application.start('consul', {});
  await application.hasWritten(20);
  for (const address of addresses)
    for (const port of [8300, 8301]) {
      const reached = [application, stranger].map((one) => one.reaches(address, port));
      expect(await Promise.all(reached)).toEqual(['open', 'shut']);
    }
});

test('an agent configured by Moult’s image is a client too, and neither counts as a node', async () => {
  const members = await application.run(`consul members | awk 'NR > 1 { print $1, $3, $4 }' | sort`);
  expect(members.split('\n')).toEqual([
    ...['consul-1', 'consul-2', 'consul-3'].map((name) => `${name} alive server`),
    ...['orders-1', 'shop-1'].map((name) => `${name} alive client`),
  ]);
  expect(await company.publicAddresses('consul')).toHaveLength(3);
});

test('the application keeps writing during an upgrade and a rollback, and no acknowledged write is lost', async () => {
  expect(outcome(await company.type(after, ['upgrade']))).toBe('done');
  const upgrade = await company.journal(after);
  // Issue a client certificate, because the Consul servers of the v3 release accept any client that has one.
  const issued = await company.type(after, ['access', 'issue', 'till', '--json', '--yes']);
  expect(outcome(issued)).toBe('done');
  const { files } = issuedSchema.parse(JSON.parse(issued.data));
  for (const address of applied.addresses) {
    expect(await application.runOnce('consul-api.mjs', [address, 'till/1', address], files)).toBe(address);
    expect(await stranger.reaches(address, 8501)).toBe('shut');
  }
  expect(outcome(await company.type(after, ['rollback']))).toBe('done');
  const rollback = await company.journal(after);
  const { writes, lost, pauses, longestPauseMs } = await application.stop();
  say(`${String(writes)} orders were acknowledged; the longest pause was ${String(longestPauseMs)} ms`);
  const nodes = ['consul-1', 'consul-2', 'consul-3'];
  for (const run of [upgrade, rollback]) expect(nodesWithoutWrites(run, nodes, pauses)).toEqual([]);
  expect(lost).toEqual([]);
  expect(await company.publicAddresses('consul')).toEqual([null, null, null]);
});

test('Consul’s web UI opens through the bastion', async () => {
  // The script prints a single string, because `console.log` would colour a number when the test runner forces colours.
  const observation = `fetch('http://' + process.env.CONSUL_HTTP_ADDR + '/ui/').then(async (page) => console.log(page.status + ' ' + await page.text()))`;
  const end = await company.type(before, ['connect', '--ui', '--', process.execPath, '-e', observation]);
  expect(outcome(end)).toBe('done');
  expect(end.data).toMatch(/^200 .*<title>Consul/s);
  const [, page = ''] = /^live\/consul: (http:\S+\/ui\/)$/m.exec(end.said) ?? [];
  expect(await company.shownPages()).toEqual([page]);
});

test('the cluster is destroyed once no application uses it, and leaves the company’s network as it was', async () => {
  const destroy = ['destroy', '--yes', '--delete-data'];
  const refused = await company.type(before, destroy);
  expectReason(refused, 'security-group-in-use');
  expect(refused.said).toContain(applied.shop);
  expect(refused.code).toBe(4);
  await company.endApplications();
  expect(outcome(await company.type(before, destroy))).toBe('done');
  expect(await reservations()).toEqual([]);
  expect(await company.drift()).toBe('nothing');
});
