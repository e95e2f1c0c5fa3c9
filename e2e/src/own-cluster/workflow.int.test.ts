import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { DescribeSecurityGroupRulesCommand, ModifySecurityGroupRulesCommand } from '@aws-sdk/client-ec2';
import { listClusterInstances, type PolicyDocument } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, Laboratory, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { GitHubRunner, type JobResult } from './github-runner.js';
import { terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const values = new Map([['orders/1', 'paid']]);
const imageStore = resolve(import.meta.dirname, '../../../.moult/images');

function definition(version: string, network: string): string {
  const cluster = {
    name: 'orders',
    service: { name: 'etcd', version },
    volume: { sizeGiB: 1 },
    rollout: { bakeMs: 10_000, canaryBakeMs: 10_000, pollMs: 500 },
    environments: { live: { requireRehearsal: true, network: { cidr: `${network}/16` } } },
  };
  return `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(cluster)});\n`;
}

/** Points the cluster's SSH rule at an address that is not this host's, as a runner that has ended leaves it. */
async function closeSsh(lab: Laboratory): Promise<void> {
  const { securityGroupId: GroupId } = await lab.describe('live', 'orders');
  const rules = new DescribeSecurityGroupRulesCommand({ Filters: [{ Name: 'group-id', Values: [GroupId] }] });
  const rule = (await lab.clients.ec2Reads.send(rules)).SecurityGroupRules?.find(
    ({ ToPort }) => ToPort === 22,
  );
  const SecurityGroupRule = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, CidrIpv4: '203.0.113.7/32' };
  const SecurityGroupRules = [{ SecurityGroupRuleId: rule?.SecurityGroupRuleId, SecurityGroupRule }];
  await lab.clients.ec2.send(new ModifySecurityGroupRulesCommand({ GroupId, SecurityGroupRules }));
}

/** Runners that have no AWS keys, and each another operator address. The blocks of `network` that they get all contain this host. */
async function openGitHub(team: TeamFolder, lab: Laboratory, network: string): Promise<GitHubRunner> {
  let prefix = 31;
  return GitHubRunner.open({
    path: team.path,
    vars: {
      MOULT_ROLE: 'arn:aws:iam::123456789012:role/ci',
      AWS_REGION: lab.cloud.region,
      MOULT_KEY_PAIR: 'operator',
    },
    secrets: { MOULT_SSH_KEY: await readFile(lab.identity, 'utf8') },
    programs: {
      // Links the installed package, and the images that the rehearsal would otherwise build again.
      npm: `ln -s '${team.path}/node_modules' . && mkdir .moult && ln -s '${imageStore}' .moult/images`,
      sudo: '[ "$1" = --preserve-env ] && shift; exec "$@"',
    },
    issueToken: () => lab.cloud.webIdentityToken({ seconds: 100 }),
    startRunner: () => {
      prefix -= 1;
      const { HOME = '' } = process.env;
      const MOULT_OPERATOR_CIDR = `${network}/${String(prefix)}`;
      return Promise.resolve({
        ...terraformVariables(),
        HOME,
        AWS_ENDPOINT_URL: lab.cloud.endpoint,
        MOULT_OPERATOR_CIDR,
      });
    },
  });
}

/** Gives the workflow's role the policies that the generated file asks for. */
async function attachPolicies(team: TeamFolder, lab: Laboratory): Promise<void> {
  const workflow = await readFile(resolve(team.path, '.github/workflows/moult.yml'), 'utf8');
  const lines = workflow.match(/policy ENV( --\w+)?/g) ?? [];
  const printed = await Promise.all(lines.map((line) => team.moult(line.replace('ENV', 'live'))));
  lab.audit.attachToRole(
    'ci',
    printed.map((text) => JSON.parse(text.slice(text.search(/^\{/m))) as PolicyDocument),
  );
}

function expectPassed(jobs: readonly JobResult[], names: readonly string[]): void {
  const logs = jobs.map(({ log }) => log).join('\n');
  expect(
    jobs.map(({ name, failed }) => (failed ? `${name} failed` : name)),
    logs,
  ).toEqual(names);
}

test('the generated workflow plans, rehearses, backs up and upgrades, each job from another address', async () => {
  await using team = await TeamFolder.installPacked();
  await using lab = await Laboratory.open(etcd, 3, [], {
    imageStore,
    strict: true,
    sessionSeconds: 900,
  });
  const network = `10.${String(await takeBlock(64, 26))}.0.0`;
  const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  const instances = () =>
    listClusterInstances(lab.clients.ec2Reads, { environment: 'live', cluster: 'orders' });
  const backups = async () => (await lab.objectNames()).filter((name) => /\/backups\/.*manifest/.test(name));
  team.variables = { ...lab.env('live'), ...terraformVariables(), MOULT_HOME: '' };
  await team.write('moult.config.ts', definition('3.5.16', network));
  await team.moult('init --ci github');
  await team.moult(build);
  // Production is not created on this version, so the environment becomes production once its cluster exists.
  await team.edit('"requireRehearsal":true', '"requireRehearsal":false');
  await team.moult('apply live --yes --backup');
  {
    await using opened = await lab.openForObservation('live', 'orders');
    await clusterValues(etcd, opened.reach).write(values);
  }
  await closeSsh(lab);
  const before = await instances();
  await team.write('moult.config.ts', definition('3.5.30', network));
  await team.moult(build);
  await attachPolicies(team, lab);
  // The role predates this tag, which the workflow adds to the image. Its value is new, because tests share their images.
  await team.edit('"volume"', `"tags":{"change":"${lab.cloud.cloudId}"},"volume"`);

  await using github = await openGitHub(team, lab, network);
  expectPassed(await github.run('moult.yml', 'push'), ['list', 'plan live']);
  const [retag] = lab.cloud.calls({ action: 'CreateTags', parameters: { 'Tag.1.Key': 'change' } });
  expect(retag?.caller.principal).toContain(':assumed-role/ci/');
  expect([await instances(), await backups()]).toEqual([before, []]);
  const planned = (await github.artifacts(1)).join('\n');
  expect(planned).toMatch(/reports\.plan.*\.moult\/reports\/.*\.html/);
  expect(planned).not.toContain('/work/');

  const inputs = { cluster: 'orders', environment: 'live', run: '1' };
  expectPassed(await github.run('moult-apply.yml', 'workflow_dispatch', { inputs }), ['apply live']);
  const after = await instances();
  expect(after.map(({ image }) => image === before[0]?.image)).toEqual([false, false, false]);
  expect((await lab.describe('live', 'orders')).choices?.operatorCidr).toBe(`${network}/28`);
  const [manifest = ''] = await backups();
  expect(JSON.parse(await lab.object(manifest))).toMatchObject({
    serviceVersion: '3.5.16',
    imageId: before[0]?.image,
  });
  await using opened = await lab.openForObservation('live', 'orders');
  expect(await clusterValues(etcd, opened.reach).missing(values)).toEqual([]);
  const applied = await github.artifacts(2);
  expect(applied.filter((path) => !/\.(html|json|log)$/.test(path))).toEqual([]);
  expect(applied.join('\n')).toMatch(/reports\/.*\.html[^]*terraform\.log/);

  const [again] = await github.run('moult-apply.yml', 'workflow_dispatch', { inputs });
  expect(again?.log).toContain('reason: stale-plan');
  expect(await backups()).toEqual([manifest]);
}, 2_400_000);
