import { connectToEtcd } from '@moult/etcd-probe/internal';
import { type Application, type Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applicationWith, type Issued } from './testing/application.js';
import { openLaboratory } from './testing/open-laboratory.js';

const { v3 } = scripts.etcd;

let lab: Laboratory;
let billing: Application;
const issued: Application[] = [];

beforeAll(async () => {
  lab = await openLaboratory(['v3']);
}, 900_000);

afterAll(async () => {
  await issued.at(-1)?.stop();
  await lab[Symbol.asyncDispose]();
});

async function issue(name: string, ...more: readonly string[]): Promise<Application> {
  const end = await lab.type([v3, 'access', 'issue', name, '--json', ...more]);
  expect(end.code, end.said).toBe(0);
  const client = applicationWith(lab, JSON.parse(end.data) as Issued);
  issued.push(client);
  return client;
}

test('create ends with authentication required, even if it was killed before enabling it', async () => {
  // Kill `create` after it has started the members, at the point where it enables authentication.
  const killed = await lab.type([v3, 'create'], { killedAt: new RegExp(phrases.loginRequired) });
  expect(killed.code).toBeNull();
  const end = await lab.type([v3, 'create']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code, end.said).toBe(0);
  const status = await lab.type([v3, 'status', '--json']);
  expect(JSON.parse(status.data)).toMatchObject({ cluster: { warnings: [] } });
}, 600_000);

test('an application writes below its prefix and nowhere else', async () => {
  billing = await issue('billing', '--prefix', '/billing/');
  expect(await billing.put('/billing/a')).toBe('written');
  expect(await billing.put('/other/a')).toContain('permission denied');
  const list = await lab.type([v3, 'access', 'list']);
  expect(list.said).toMatch(/billing +\d{4}-\d\d-\d\d +.*\/billing\//);
}, 120_000);

test('the application keeps writing while certificates are rotated and every node is replaced three times', async () => {
  billing.begin('/billing/own/');
  const end = await lab.type([v3, 'renew-certificates']);
  expect(end.code, end.said).toBe(0);
  await billing.stop();
  process.stdout.write(`${String(billing.acknowledged.length)} writes of the application\n`);
  expect(billing.acknowledged.length).toBeGreaterThan(100);
  expect([...billing.refusals]).toEqual([]);
  await using opened = await lab.openForObservation();
  for (const node of opened.reach.nodes) {
    const member = await connectToEtcd(opened.reach, node);
    const { entries } = await member.readPrefix('/billing/own/', 'serializable');
    const found = new Set(entries.map(({ key }) => key));
    expect(billing.acknowledged.filter((key) => !found.has(key))).toEqual([]);
  }
}, 1_800_000);

test('its certificate is refused once its access is revoked, and destroy leaves no secret', async () => {
  const end = await lab.type([v3, 'access', 'end', 'billing']);
  expect(end.code, end.said).toBe(0);
  expect(await billing.put('/billing/a')).toContain('permission denied');
  expect((await lab.type([v3, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  const left = await lab.type([v3, 'destroy', '--yes', '--delete-data']);
  expect(left.said).toContain(`${phrases.nothingToDestroy} dev`);
}, 300_000);
