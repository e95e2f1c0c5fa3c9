import { ClusterSecrets } from '@moult/aws/internal';
import {
  Application,
  expectReasons,
  Laboratory,
  phrases,
  postgresSettings,
  scripts,
  type CommandEnd,
} from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { postgres } from '@moult/postgres-probe/service';
import { connectToPostgres } from '@moult/postgres-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v2 } = scripts.postgres;

const env = { MOULT_SETTINGS: postgresSettings };

const passwords = ['api-password', 'superuser-password'];

let lab: Laboratory;
/** The applications' `ca.pem` from before the rotation, and the one that they get during it. */
let before: string;
let between: string;
const written: string[] = [];

/** Reads the CA bundle as the guide tells an application to. */
async function readAuthority(): Promise<string> {
  const outputs = new ClusterSecrets(lab.clients.ssm, { environment: 'dev', cluster: 'postgres-outputs' });
  return (await outputs.read(['authority'])).get('authority') ?? '';
}

const certificatesIn = (pem: string): number => pem.split('BEGIN CERTIFICATE').length - 1;

/** A connection to the members that trusts only this CA bundle. */
const knowingBy = (reach: ClusterConnection, authority: string): ClusterConnection => ({
  ...reach,
  secrets: async () =>
    new Map([['client-ca', authority], ...(await lab.secrets().read(passwords))] as [string, string][]),
});

/** The result of connecting to each member with this CA bundle. */
async function seenWith(authority: string): Promise<readonly string[]> {
  await using opened = await lab.openForObservation();
  const reach = knowingBy(opened.reach, authority);
  const asked = reach.nodes.map(async (node) => {
    const member = await connectToPostgres(reach, node);
    return await member.readKeys('').then(
      () => 'accepted',
      (error: unknown) => (/certificate/.test(String(error)) ? 'not trusted' : String(error)),
    );
  });
  return await Promise.all(asked);
}

const all = (what: string): readonly string[] => [what, what, what];

/** Runs a rotation while an application that trusts only this CA bundle writes. */
async function renewed(authority: string, ...options: readonly string[]): Promise<CommandEnd> {
  const application = new Application(lab, async (reach, { node, key }) => {
    const member = await connectToPostgres(knowingBy(reach, authority), node);
    return await member.writeKey({ key, value: 'written' }).then(
      () => 'written',
      (error: unknown) => {
        if (/certificate/.test(String(error))) return String(error);
        throw error;
      },
    );
  });
  application.begin(`orders/${String(written.length)}/`);
  const end = await lab.type([v2, 'renew-certificates', ...options], { env });
  await application.stop();
  process.stdout.write(`${String(application.acknowledged.length)} writes\n`);
  expect([...application.refusals]).toEqual([]);
  expect(application.acknowledged.length).toBeGreaterThan(50);
  written.push(...application.acknowledged);
  return end;
}

beforeAll(async () => {
  lab = await Laboratory.open(postgres, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v2, 'create', '--clients', 'group'], { env });
  if (created.code !== 0) throw new Error(created.said);
  before = await readAuthority();
}, 1_200_000);

afterAll(async () => {
  await lab[Symbol.asyncDispose]();
});

test('the rotation stops after the first round until applications have the new bundle, and the old one still works', async () => {
  const end = await renewed(before);
  expect(end.code, end.said).toBe(4);
  expectReasons(end, ['applications-not-ready']);
  expect(end.said).toContain(phrases.bothAuthoritiesTrusted);
  expect(end.said).toMatch(/^next: .+ renew-certificates --applications-ready$/m);
  expect(await seenWith(before)).toEqual(all('accepted'));
  between = await readAuthority();
  expect([before, between].map(certificatesIn)).toEqual([1, 2]);
  // Without `--applications-ready`, running the rotation again stops at the same point.
  expect((await lab.type([v2, 'renew-certificates'], { env })).code).toBe(4);
}, 1_200_000);

test('an application with the new bundle keeps writing through the remaining rounds', async () => {
  const end = await renewed(between, '--applications-ready');
  expect(end.code, end.said).toBe(0);
  expect(end.said).toContain(phrases.renewalDone);
}, 1_800_000);

test('afterwards members have certificates of the new CA, and every write', async () => {
  const now = await readAuthority();
  expect(certificatesIn(now)).toBe(1);
  expect(await seenWith(now)).toEqual(all('accepted'));
  expect(await seenWith(between)).toEqual(all('accepted'));
  expect(await seenWith(before)).toEqual(all('not trusted'));
  await using opened = await lab.openForObservation();
  const values = new Map(written.map((key) => [key, 'written']));
  expect(await clusterValues(postgres, opened.reach).missing(values)).toEqual([]);
  const upgraded = await lab.type([v2, 'upgrade'], { env });
  expect(upgraded.said).toContain(phrases.nothingToDo);
  const status = await lab.type([v2, 'status', '--json']);
  expect(JSON.parse(status.data)).toMatchObject({ cluster: { warnings: [] } });
}, 300_000);
