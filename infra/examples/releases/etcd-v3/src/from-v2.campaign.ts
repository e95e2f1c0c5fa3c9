import { type Application, expectReasons, type Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { etcdService as etcd } from '@moult/etcd-probe/internal';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { applicationWith, type Issued } from './testing/application.js';
import { writeByLibrary } from './testing/client-library.js';
import { openLaboratory } from './testing/open-laboratory.js';

const { v2, v3 } = scripts.etcd;

let lab: Laboratory;
let billing: Application;
let files: Issued;
const issued: Application[] = [];

beforeAll(async () => {
  lab = await openLaboratory(['v2', 'v3']);
  const created = await lab.type([v2, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 900_000);

afterAll(async () => {
  await issued.at(-1)?.stop();
  await lab[Symbol.asyncDispose]();
});

async function versions(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  const members = await Promise.all(opened.reach.nodes.map((node) => connectToEtcd(opened.reach, node)));
  return (await Promise.all(members.map((member) => member.versions()))).map(({ server }) => server);
}

const all = (version: string): readonly string[] => [version, version, version];

test('issuing a certificate in a cluster without authentication requires confirmation', async () => {
  const refused = await lab.type([v2, 'access', 'issue', 'billing', '--json']);
  expectReasons(refused, ['confirmation-required']);
  expect(refused.said).toContain('billing');
  expect(refused.code).toBe(1);
  const end = await lab.type([v2, 'access', 'issue', 'billing', '--json', '--yes']);
  expect(end.code, end.said).toBe(0);
  files = JSON.parse(end.data) as Issued;
  billing = applicationWith(lab, files);
  issued.push(billing);
  expect(await billing.put('other/a')).toBe('written');
}, 120_000);

test('the application writes from v2 to v3 and back', async () => {
  billing.begin('billing/');
  const up = await lab.type([v3, 'upgrade']);
  expect(up.code, up.said).toBe(0);
  expect(await versions()).toEqual(all('3.5.30'));
  const back = await lab.type([v3, 'rollback']);
  expect(back.code, back.said).toBe(0);
  expect(await versions()).toEqual(all('3.5.16'));
  await billing.stop();
  expect(billing.acknowledged.length).toBeGreaterThan(50);
  expect([...billing.refusals]).toEqual([]);
}, 1_200_000);

test('authentication can be enabled, and the application keeps access to its own keys', async () => {
  const end = await lab.type([v2, 'access', 'enable', '--yes']);
  expect(end.code, end.said).toBe(0);
  expect(await billing.put('billing/b')).toBe('written');
  expect(await billing.put('other/a')).toContain('permission denied');
}, 120_000);

test('from 3.5.16 to 3.5.30 with authentication, etcd3 keeps reading and writing, and no member loses a write', async () => {
  expect(await versions()).toEqual(all('3.5.16'));
  const library = await writeByLibrary(lab, files, 'billing/library/');
  const up = await lab.type([v3, 'upgrade']);
  const { acknowledged, unread, failures } = await library.stop();
  expect(up.code, up.said).toBe(0);
  expect(await versions()).toEqual(all('3.5.30'));
  process.stdout.write(`${String(acknowledged.length)} writes of etcd3; ${JSON.stringify(failures)}\n`);
  expect(acknowledged.length).toBeGreaterThan(200);
  expect(unread).toEqual([]);
  expect(Object.keys(failures).filter((said) => /denied|auth|user/i.test(said))).toEqual([]);
  await using opened = await lab.openForObservation();
  for (const node of opened.reach.nodes) {
    const member = await connectToEtcd(opened.reach, node);
    const { entries } = await member.readPrefix('billing/library/', 'serializable');
    const found = new Set(entries.map(({ key }) => key));
    expect(
      acknowledged.filter((key) => !found.has(key)),
      node,
    ).toEqual([]);
  }
}, 900_000);

/** Runs etcdctl on a member's instance as the user for human operators, and returns its output. */
async function asPeople(command: string): Promise<string> {
  await using opened = await lab.openForObservation();
  const login = etcd.loginOfPeople((await opened.reach.operatorOnly?.()) ?? new Map<string, string>());
  const commandLine = etcd.byHand.replace('member list', `--user ${login?.name ?? ''} ${command}`);
  return await lab.root('etcd-1', `ETCDCTL_PASSWORD=${login?.password ?? ''} ${commandLine} 2>&1 || true`);
}

test('the user for human operators cannot change users, and rotating passwords replaces no node', async () => {
  const nodes = await lab.instances();
  for (const isNew of [false, true]) {
    if (isNew) {
      const end = await lab.type([v3, 'renew-certificates', '--passwords']);
      expect(end.code, end.said).toBe(0);
    }
    expect(await asPeople('member list')).toContain('etcd-3');
    expect(await asPeople('put other/b 1')).toContain('OK');
    expect(await asPeople('user list')).toContain('permission denied');
  }
  expect(await lab.instances()).toEqual(nodes);
  expect(await billing.put('billing/d')).toBe('written');
  expect((await lab.type([v3, 'status'])).said).not.toContain('passwords');
}, 120_000);

test('a deleted operator certificate is recreated, and no other secret changes', async () => {
  const secrets = lab.secrets();
  const names = await secrets.list();
  const before = await secrets.read(names);
  await secrets.delete(['operator']);
  const end = await lab.type([v3, 'create']);
  expect(end.said).toContain(phrases.nothingToDo);
  expect(end.code, end.said).toBe(0);
  const after = await secrets.read(names);
  expect(names.filter((name) => after.get(name) !== before.get(name))).toEqual(['operator']);
}, 120_000);
