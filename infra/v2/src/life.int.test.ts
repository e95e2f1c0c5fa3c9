import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CreateTagsCommand,
  DescribeInstancesCommand,
  DescribeLaunchTemplatesCommand,
  DescribeLaunchTemplateVersionsCommand,
} from '@aws-sdk/client-ec2';
import { GetParameterCommand } from '@aws-sdk/client-ssm';
import { type CommandEvent, commandEventSchema, commandResultSchema, consulService } from '@moult/cli';
import { Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { takeOwnBlock } from './testing/own-block.js';
import { runOn } from './testing/shells.js';

const { v1, v2 } = scripts.consul;

/**
 * The random seed that selects the points at which commands are killed. Set `MOULT_SEED` to try others; the long-running campaign tests try
 * them all.
 */
const seed = Number(process.env['MOULT_SEED'] ?? 1);

/** Output lines that mark the phases of a creation and of an upgrade. */
const createMoments = [
  new RegExp(phrases.terraformProgress),
  /launch .*✓/,
  /attach-volume .*✓/,
  /start-service .*✓/,
];
const rollMoments = [
  /set-guard .*✓/,
  /launch .*✓/,
  /take-down .*✓/,
  /snapshot-volume .*✓/,
  /prove .*✓/,
  /retire-old .*✓/,
];
const pick = (moments: readonly RegExp[]): RegExp => moments[seed % moments.length] ?? /^/;

let lab: Laboratory;

beforeAll(async () => {
  process.stdout.write(`kills at ${String(pick(createMoments))} and ${String(pick(rollMoments))}\n`);
  await takeOwnBlock();
  lab = await Laboratory.open(consulService, seed);
});

afterAll(() => lab[Symbol.asyncDispose]());

test('a killed creation resumes to the same cluster, with no orphan and no duplicate', async () => {
  expect((await lab.type([v1, 'create'], { killedAt: pick(createMoments) })).code).toBeNull();
  const end = await lab.type([v1, 'create', '--events']);
  expect(end.said).toContain(phrases.valueVerified);
  expect(end.code).toBe(0);
  expect(eventsOf(end).at(-1)).toHaveProperty('data.cluster');
  expect(await lab.census()).toEqual({
    instance: 3,
    volume: 3,
    'root volume': 3,
    'launch-template': 1,
    'security-group': 1,
    subnet: 3,
    'route-table': 1,
    'internet-gateway': 1,
    vpc: 1,
  });
});

test('every node lives in a zone of its own', async () => {
  const command = new DescribeInstancesCommand({ InstanceIds: [...(await lab.instances())] });
  const { Reservations = [] } = await lab.clients.ec2Reads.send(command);
  const zones = Reservations.flatMap(({ Instances = [] }) => Instances.map(({ Placement }) => Placement));
  expect(new Set(zones.map((one) => one?.AvailabilityZone)).size).toBe(3);
});

/** An operator's script that uses only Consul's standard variables. It exits with 7 if its last write was accepted. */
const writer = `
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
const { CONSUL_HTTP_ADDR: address, STOP: stop } = process.env;
let [written, isTaken] = [0, false];
for (; !existsSync(stop); await sleep(100)) {
  const put = { method: 'PUT', body: 'x', signal: AbortSignal.timeout(5_000) };
  isTaken = await fetch('http://' + address + '/v1/kv/tunnel/' + written, put).then((answer) => answer.json()).catch(() => false);
  if (isTaken === true) written += 1;
}
process.stdout.write(String(written));
process.exit(isTaken === true ? 7 : 1);
`;

/** An operator's tunnel, opened before the upgrade. */
let tunnel: ReturnType<Laboratory['type']>;

test('an operator connects from a host that cannot reach any Consul port', async () => {
  const asked = 'await fetch("http://" + process.env.CONSUL_HTTP_ADDR + "/v1/status/leader")';
  const observation = `console.log(await (${asked}).text())`;
  const command = (script: string) => ['--', process.execPath, '--input-type=module', '-e', script] as const;
  const end = await lab.type([v1, 'connect', ...command(observation)]);
  expect(end.code, end.said).toBe(0);
  expect(end.data).toMatch(/^"10\.\d+\.\d+\.\d+:8300"$/m);
  tunnel = lab.type([v1, 'connect', ...command(writer)], { env: { STOP: join(lab.folder, 'stop') } });
});

test('a killed upgrade is resumed by the same command, with new instances, the same volumes and other tools’ tags', async () => {
  const [before, volumes] = [await lab.instances(), await lab.volumes()];
  const Tags = [{ Key: 'Backup', Value: 'daily' }];
  await lab.clients.ec2Reads.send(new CreateTagsCommand({ Resources: [...before], Tags }));
  const killed = await lab.type([v2, 'upgrade'], { killedAt: pick(rollMoments) });
  expect(killed.code).toBeNull();
  // The upgrade must not warn about manually changed instance settings that a replacement would lose, because there are none.
  expect(killed.said).not.toContain(phrases.settingLost);
  const status = await lab.type([v2, 'status', '--json', '--check']);
  expect(JSON.parse(status.data)).toMatchObject({ run: { intent: 'upgrade' }, phase: { kind: 'running' } });
  expect([status.code, status.said]).toEqual([3, expect.stringContaining('critical (run-abandoned)')]);
  const end = await lab.type([v2, 'upgrade', '--events']);
  expect(end.code, end.said).toBe(0);
  await expectUpgradeEvents(eventsOf(end));
  await lab.expectConverged();
  const after = await lab.instances();
  expect(after).toHaveLength(3);
  expect(after.filter((id) => before.includes(id))).toEqual([]);
  expect(await lab.volumes()).toEqual(volumes);
  const Filters = [{ Name: 'tag:Backup', Values: ['daily'] }];
  const { Reservations = [] } = await lab.clients.ec2Reads.send(new DescribeInstancesCommand({ Filters }));
  const tagged = Reservations.flatMap(({ Instances = [] }) => Instances.map(({ InstanceId }) => InstanceId));
  expect(tagged).toEqual(expect.arrayContaining([...after]));
});

test('the tunnel kept reaching the members, and returns its program’s exit code', async () => {
  await writeFile(join(lab.folder, 'stop'), '');
  const end = await tunnel;
  expect(end.code, end.said).toBe(7);
  expect(Number(end.data)).toBeGreaterThan(100);
});

test('the gossip key and AWS key are in no state, journal, log, user data or output', async () => {
  const name = '/moult/dev/consul/gossip-key';
  const { Parameter } = await lab.clients.ssm.send(
    new GetParameterCommand({ Name: name, WithDecryption: true }),
  );
  const key = Parameter?.Value ?? '';
  expect(Buffer.from(key, 'base64')).toHaveLength(32);
  const userData = await userDataOfTemplates();
  // Expect one user data script for each of the two releases. Each starts with `#`, which shows that it was decoded correctly.
  expect(userData.map(({ text }) => text.startsWith('#'))).toEqual([true, true]);
  const said = lab.ends.map(({ said, data }, at) => ({ from: `command ${String(at)}`, text: said + data }));
  const log = await logOfMember();
  const texts = [...userData, ...(await objects()), ...(await files(join(lab.folder, 'home'))), ...said, log];
  expect(texts.length).toBeGreaterThan(20);
  for (const secret of [key, lab.cloud.credentials.secretAccessKey]) {
    expect(secret.length).toBeGreaterThan(15);
    expect(texts.filter(({ text }) => text.includes(secret)).map(({ from }) => from)).toEqual([]);
  }
  // Positive control: the search for secrets does find a node name, which is known to be in the S3 objects, the command output and the
  // system log.
  for (const some of [await objects(), said, [log]]) {
    expect(some.some(({ text }) => text.includes('consul-1'))).toBe(true);
  }
});

test('destroy with its data leaves nothing', async () => {
  const refused = await lab.type([v2, 'destroy', '--json']);
  expect(commandResultSchema.parse(JSON.parse(refused.data))).toMatchObject({
    exitCode: 1,
    reasons: ['confirmation-required'],
  });
  const end = await lab.type([v2, 'destroy', '--yes', '--delete-data', '--json']);
  expect(end.code).toBe(0);
  expect(commandResultSchema.parse(JSON.parse(end.data))).toMatchObject({
    command: 'destroy',
    exitCode: 0,
    reasons: [],
  });
  // EC2 reads are eventually consistent.
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
});

function eventsOf({ data }: { readonly data: string }): CommandEvent[] {
  return data
    .trimEnd()
    .split('\n')
    .map((line) => commandEventSchema.parse(JSON.parse(line)));
}

/** Expects that the events of a resumed upgrade contain the remaining journal entries, and end with the run's result and its report. */
async function expectUpgradeEvents(events: readonly CommandEvent[]): Promise<void> {
  expect(events[0]).toMatchObject({ type: 'started', command: 'upgrade' });
  expect(events.map(({ type }) => type)).toContain('waiting');
  const entries = events.flatMap((event) => (event.type === 'journal' ? [event.entry] : []));
  const journal = (await lab.type([v2, 'journal', '--json'])).data.trimEnd().split('\n');
  expect(entries).toEqual(journal.slice(-entries.length).map((line): unknown => JSON.parse(line)));
  expect(events.at(-1)).toMatchObject({
    type: 'result',
    exitCode: 0,
    data: {
      runs: [{ intent: 'upgrade', end: { kind: 'finished', outcome: 'done' } }],
      reports: [{ json: expect.stringMatching(/report\.json$/) as string }],
    },
  });
}

/** The decoded user data of every version of every launch template. */
async function userDataOfTemplates(): Promise<{ from: string; text: string }[]> {
  const { ec2Reads } = lab.clients;
  const { LaunchTemplates = [] } = await ec2Reads.send(new DescribeLaunchTemplatesCommand({}));
  const all = LaunchTemplates.map(async ({ LaunchTemplateId = '' }) => {
    const command = new DescribeLaunchTemplateVersionsCommand({ LaunchTemplateId });
    const { LaunchTemplateVersions = [] } = await ec2Reads.send(command);
    return LaunchTemplateVersions.map(({ VersionNumber, LaunchTemplateData }) => ({
      from: `user data of ${LaunchTemplateId} version ${String(VersionNumber)}`,
      text: Buffer.from(LaunchTemplateData?.UserData ?? '', 'base64').toString(),
    }));
  });
  return (await Promise.all(all)).flat();
}

/** An instance's whole system log since it booted, including its service's. */
async function logOfMember(): Promise<{ from: string; text: string }> {
  await using sshPool = lab.sshPool();
  const instance = await lab.instanceOf('consul-1');
  return { from: 'journal of consul-1', text: await runOn(sshPool, instance, 'sudo journalctl --no-pager') };
}

async function objects(): Promise<{ from: string; text: string }[]> {
  const found: { from: string; text: string }[] = [];
  // Read sequentially: a journal has hundreds of objects, which would overload the local cloud.
  for (const name of await lab.objectNames()) found.push({ from: name, text: await lab.object(name) });
  return found;
}

async function files(folder: string): Promise<{ from: string; text: string }[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const plain = entries.filter((one) => one.isFile() && !one.parentPath.includes('.terraform/providers'));
  return Promise.all(
    plain.map(async (one) => {
      const path = join(one.parentPath, one.name);
      return { from: path, text: await readFile(path, 'latin1') };
    }),
  );
}
