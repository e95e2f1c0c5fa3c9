import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ScalingGroupClient } from '@moult/aws/internal';
import { expectReason, killsAround, settingsWith } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { listInstances, VoterSampler } from './voter-sampler.js';

// These tests follow the guide for Consul servers on root volumes, in an Auto Scaling group whose three sizes are equal.

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const settings = { MOULT_SETTINGS: settingsWith({ bakeMs: 20_000, canaryBakeMs: 20_000 }) };
const raft = z.object({ Servers: z.array(z.object({ Voter: z.boolean() })) });

let owner: OwnersCluster;
let sampler: VoterSampler;
let traffic: OwnersTraffic;
let original: Awaited<ReturnType<typeof describeGroup>>;

async function moult(line: string, expected = 0, onLine: Parameters<OwnersCluster['moult']>[1] = say) {
  const ended = await owner.moult(line.split(' '), onLine, settings);
  expect(ended.code, ended.said).toBe(expected);
  return ended;
}

async function countVoters(address: string): Promise<number> {
  const request = { headers: { 'X-Consul-Token': owner.token }, signal: AbortSignal.timeout(1_000) };
  const answer = await fetch(`http://${address}:8500/v1/operator/raft/configuration`, request);
  return raft.parse(await answer.json()).Servers.filter(({ Voter }) => Voter).length;
}

async function describeGroup() {
  const { access, clients } = owner.place;
  using client = new ScalingGroupClient({
    name: 'consul',
    client: access.client,
    ec2Reads: clients.ec2Reads,
    now: Date.now,
  });
  const { min, desired, suspended, instances } = (await client.survey()).group;
  return {
    min,
    desired,
    suspended: suspended.toSorted(),
    instances: instances.map(({ id, lifecycle }) => `${id} ${lifecycle}`).toSorted(),
  };
}

const apply = () => owner.terraform('apply', '-input=false', '-auto-approve');

/** Changes the launch template as its owner would, which gives it the next version. */
async function changeTemplate(body: string): Promise<void> {
  await owner.keep('template_override.tf', `resource "aws_launch_template" "server" {\n${body}\n}\n`);
  await apply();
}

async function expectReplaced(before: typeof original): Promise<void> {
  const after = await describeGroup();
  expect(after).toEqual({
    ...before,
    instances: before.instances.map(() => expect.stringMatching(/ InService$/) as unknown),
  });
  expect(after.instances.filter((one) => before.instances.includes(one))).toEqual([]);
  expect(sampler.takeCounts()).toEqual([3, 4, 3, 4, 3, 4, 3]);
  expect((await moult('cluster status kv')).said.match(/ 1\.8\.7, (?:healthy|leader)/g)).toHaveLength(3);
}

beforeAll(async () => {
  owner = await OwnersCluster.make('consul-group', say, null, 'consul-successors');
  sampler = new VoterSampler(owner, 'consul', countVoters);
  traffic = new OwnersTraffic('consul', sampler.addresses, owner.token);
  await vi.waitUntil(() => traffic.writes > 10, { timeout: 120_000 });
  original = await describeGroup();
}, 900_000);

afterAll(async () => {
  await traffic[Symbol.asyncDispose]();
  await sampler[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

test('the adoption offers the strategy, and a version that the group would not launch is refused', async () => {
  const { data } = await moult('adopt kv --tag Role=consul --reached-at private --yes --json');
  expect(JSON.parse(data)).toMatchObject({ strategies: expect.arrayContaining(['group']) as unknown });
  const refused = await moult('cluster upgrade kv --template-version 2 --service-version 1.8.7', 4);
  expectReason(refused, 'group-refused');
  expect(refused.said).toContain('would launch version 1 of the launch template');
  expect(await describeGroup()).toEqual(original);
});

test('a template that still has the old Consul halts the run, and an abort keeps all old members', async () => {
  await changeTemplate('instance_type = "t3.medium"');
  sampler.takeCounts();
  const { said } = await moult('cluster upgrade kv --template-version 2 --service-version 1.8.7', 3);
  expect(said).toContain('its successor runs version 1.7.3 instead of 1.8.7');
  expect(said).toContain(
    'consul: AlarmNotification, HealthCheck, InstanceRefresh, Launch, ReplaceUnhealthy, ScheduledActions, Terminate,',
  );
  // Autopilot promotes the successor although Moult has rejected it.
  await vi.waitUntil(() => sampler.takeCounts().includes(4), { timeout: 60_000, interval: 1_000 });
  expect((await moult('cluster abort kv --because broken', 3)).said).toContain('still launches version 2');
  expect(await describeGroup()).toEqual(original);
  expect(sampler.takeCounts()).toEqual([4, 3]);
}, 600_000);

test('a template whose server never starts is aborted too', async () => {
  await changeTemplate('user_data = base64encode("#!/bin/sh\\nexit 1\\n")');
  let abort: Promise<unknown> | undefined;
  await moult('cluster upgrade kv --template-version 3 --service-version 1.8.7', 3, (line) => {
    say(line);
    if (line.includes('no server of consul runs there'))
      abort ??= owner.moult(['cluster', 'abort', 'kv', '--because', 'broken'], say, settings);
  });
  await abort;
  expect(await describeGroup()).toEqual(original);
  expect(sampler.takeCounts()).toEqual([3]);
}, 600_000);

test('the upgrade from 1.7 to 1.8 survives kills at each call, and a terraform apply in the middle', async () => {
  await changeTemplate(`image_id = "${owner.images.v2}"`);
  const upgrade = 'cluster upgrade kv --template-version 4 --service-version 1.8.7';
  expect((await moult(upgrade.replace('upgrade', 'plan'), 2)).said).toContain('experimental');
  for (const moment of ['enter-standby', 'launch', 'remove-member', 'retire-old'].flatMap((step) =>
    killsAround(step, 'effect'),
  )) {
    const { said } = await owner.killMoult(upgrade.split(' '), moment, settings);
    expect(said, JSON.stringify(moment)).toContain('SIGKILL to itself');
  }
  let applied: Promise<string> | undefined;
  const { said } = await moult(upgrade, 0, (line) => {
    say(line);
    if (/ enter-standby +✓/.test(line)) applied ??= apply();
  });
  expect(await applied).toContain('1 changed');
  expect(said).toMatch(/enter-standby +✓[^]*HealthCheck.* suspended until the run ends/);
  await expectReplaced(original);
  // The fixture's output lists the instances, which are new.
  await owner.terraform('apply', '-refresh-only', '-input=false', '-auto-approve');
  expect(await owner.drift()).toBe('nothing');
  expect((await moult(upgrade)).said).toContain('nothing to do');
  expect((await moult('cluster rollback kv --yes', 4)).said).toContain('revert the launch template');
}, 1_200_000);

test('a definition with a launch configuration replaces the members again, at addresses that former members had, and verifies the writes', async () => {
  const before = await describeGroup();
  const peers = JSON.stringify(sampler.addresses);
  await owner.keep(
    'configuration.tf',
    `resource "aws_launch_configuration" "server" {
  name            = "consul-2"
  image_id        = "${owner.images.v2}"
  instance_type   = "t3.small"
  key_name        = aws_key_pair.team.key_name
  security_groups = [aws_security_group.this.id]
  user_data       = templatefile("user-data.sh", { addresses = ${peers}, token = var.token })
}
`,
  );
  const main = await readFile(new URL('consul-group/main.tf', import.meta.url), 'utf8');
  await owner.keep(
    'main.tf',
    main.replace(/launch_template \{[^}]*\}/, 'launch_configuration = aws_launch_configuration.server.name'),
  );
  await apply();
  const definition = {
    name: 'legacy',
    service: { name: 'consul', version: '1.8.7' },
    image: { launchConfiguration: 'consul-2' },
    environments: { staging: { adopted: 'kv' } },
  };
  const text = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`;
  owner.workingFolder = dirname(await owner.keep('moult.config.ts', text));
  sampler.takeCounts();
  const { said } = await moult('apply staging --yes --verify-writes');
  expect(said).toMatch(/record: .*consul-verified-/);
  await expectReplaced(before);
  expect(await listInstances(owner, 'consul')).toHaveLength(3);
  await moult('plan staging');
}, 1_200_000);

test('no acknowledged write was lost', async () => {
  say(`${String(traffic.writes)} writes`);
  expect(traffic.writes).toBeGreaterThan(1_000);
  expect(await traffic.lost()).toEqual([]);
}, 600_000);
