import { loadDefinition } from '@moult/image-builder';
import { createBuildSubnet } from '@moult/laboratory';
import { join } from 'node:path';
import { provideImage, workspace } from '@moult/rehearsal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { ApplicationMachine } from './application-machine.js';
import { Company, outcome } from './company.js';
import { nodesWithoutWrites } from './silent-turns.js';

const [before, after] = ['infra/examples/releases/etcd-v2', 'infra/examples/releases/etcd-v3'] as const;

const issuedSchema = z.object({ files: z.record(z.string(), z.string()) });
const appliedSchema = z.object({ orders: z.string(), stranger: z.string(), endpoints: z.array(z.string()) });

let company: Company;
let application: ApplicationMachine;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

beforeAll(async () => {
  company = await Company.make(say);
  const { signal } = new AbortController();
  const { clients } = company.place;
  const subnetId = await createBuildSubnet(clients.ec2);
  for (const version of ['v2', 'v3']) {
    const definition = await loadDefinition(join(workspace, 'images/etcd', version));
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

test('an operator creates a cluster in a company’s private subnets through its bastion', async () => {
  const subnets = company.network.subnets.join(',');
  const created = await company.type(before, ['create', '--subnets', subnets, '--clients', 'group']);
  expect(outcome(created)).toBe('done');
  expect(await company.publicAddresses('etcd')).toEqual([null, null, null]);
});

test('an application connects with the values that its Terraform reads, and one in another security group cannot', async () => {
  const issued = await company.type(before, ['access', 'issue', 'orders', '--json', '--yes']);
  expect(outcome(issued)).toBe('done');
  const { files } = issuedSchema.parse(JSON.parse(issued.data));
  const applied = appliedSchema.parse(await company.applyApplications('etcd'));
  expect(applied.endpoints).toHaveLength(3);
  application = new ApplicationMachine(await company.logIn(applied.orders));
  const stranger = new ApplicationMachine(await company.logIn(applied.stranger));
  await application.start('etcd', { ...files, 'endpoints.json': JSON.stringify(applied.endpoints) });
  await application.hasWritten(20);
  for (const endpoint of applied.endpoints) {
    const { hostname, port } = new URL(endpoint);
    const reached = [application, stranger].map((one) => one.reaches(hostname, Number(port)));
    expect(await Promise.all(reached)).toEqual(['open', 'shut']);
  }
});

test('the application keeps writing during an upgrade and a rollback, and no acknowledged write is lost', async () => {
  expect(outcome(await company.type(after, ['upgrade']))).toBe('done');
  const upgrade = await company.journal(after);
  expect(outcome(await company.type(after, ['rollback']))).toBe('done');
  const rollback = await company.journal(after);
  const { writes, lost, pauses, longestPauseMs } = await application.stop();
  say(`${String(writes)} orders were acknowledged; the longest pause was ${String(longestPauseMs)} ms`);
  const nodes = ['etcd-1', 'etcd-2', 'etcd-3'];
  for (const run of [upgrade, rollback]) expect(nodesWithoutWrites(run, nodes, pauses)).toEqual([]);
  expect(lost).toEqual([]);
  expect(await company.publicAddresses('etcd')).toEqual([null, null, null]);
});

test('the operator uses the service’s own variables over the bastion', async () => {
  const observation = 'process.exit(process.env.ETCDCTL_ENDPOINTS.split(",").length)';
  const end = await company.type(before, ['connect', '--', process.execPath, '-e', observation]);
  expect(end.code, end.said).toBe(3);
});

test('the company’s own Terraform plans no change to its network', async () => {
  expect(await company.drift()).toBe('nothing');
});
