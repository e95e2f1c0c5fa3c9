import { dirname } from 'node:path';
import { removeResource } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory, takeBlock } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { defineSmallCluster, packagedVersions, terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const stepMs = 1_800_000;

/** Puts `dev` into a new VPC with a hosted zone. Returns a check that DNS lists exactly the first nodes. */
async function useExistingNetwork(team: TeamFolder, lab: Laboratory) {
  const aws = async (line: string, query: string) => {
    const { code, said } = await team.run(
      'aws',
      '--endpoint-url',
      lab.cloud.endpoint,
      ...line.split(' '),
      '--query',
      query,
      '--output',
      'text',
    );
    expect(code, said).toBe(0);
    return said.split(/\s+/);
  };
  const block = `10.${String(await takeBlock(64, 26))}`;
  const [vpc = ''] = await aws(`ec2 create-vpc --cidr-block ${block}.0.0/16`, 'Vpc.VpcId');
  const subnets: string[] = [];
  for (const [at, zone] of ['a', 'b', 'c'].entries())
    subnets.push(
      ...(await aws(
        `ec2 create-subnet --vpc-id ${vpc} --cidr-block ${block}.1${String(at)}.0/26 --availability-zone us-east-1${zone}`,
        'Subnet.SubnetId',
      )),
    );
  for (const name of ['ec2', 'ssm'])
    await aws(
      `ec2 create-vpc-endpoint --vpc-id ${vpc} --service-name com.amazonaws.us-east-1.${name} --vpc-endpoint-type Interface --private-dns-enabled`,
      'VpcEndpoint.State',
    );
  const hostedZone = (
    await aws('route53 create-hosted-zone --name company.example --caller-reference 1', 'HostedZone.Id')
  )
    .join()
    .replace('/hostedzone/', '');
  const network = JSON.stringify({ subnets, reserveAddresses: true, hostedZone });
  await team.edit(
    '"environments":{"dev":',
    `"nodes":3,"environments":{"dev":{"network":${network}},"other":`,
  );
  return async (count: number) => {
    const records = await aws(
      `route53 list-resource-record-sets --hosted-zone-id ${hostedZone}`,
      "ResourceRecordSets[?Type=='A'].ResourceRecords[].Value",
    );
    const addresses = (await lab.describe()).nodes.slice(0, count).map((one) => one.serviceAddress);
    expect([records.length, records.toSorted()]).toEqual([
      2 * count,
      [...addresses, ...addresses].toSorted(),
    ]);
  };
}

test(
  'in an existing VPC, a resize survives kills and a terminated member, and DNS follows',
  async () => {
    await using team = await TeamFolder.withCheckout();
    await using lab = await Laboratory.open(etcd, 3, [], { imageStore });
    await defineSmallCluster(team, lab, 'etcd');
    const expectPublished = await useExistingNetwork(team, lab);
    const moult = async (line: string, code = 0) => {
      const said = await team.moult(line, code);
      process.stdout.write(`moult ${line}\n${said}\n`);
      return said;
    };
    await moult('apply dev --yes');
    const values = new Map([['moult/before', 'kept']]);
    await using before = await lab.openForObservation();
    await clusterValues(etcd, before.reach).write(values);

    await team.edit('"nodes":3', '"nodes":5');
    expect(await moult('plan dev --out plan.json', 2)).toContain('clients can also use');
    await team.killMoult('apply dev plan.json --backup', /promote-member .*✓/);
    await expectPublished(3);
    await removeResource(lab.clients.ec2, { kind: 'instance', id: await lab.instanceOf('etcd-2') });
    expect(await moult('repair dev', 4)).toContain('reason: resize-unfinished');
    expect(await moult('apply dev plan.json', 3)).toContain('etcd-2 was terminated');
    expect(await moult('abort dev --because lost', 3)).toContain('etcd has 4 nodes');
    await expectPublished(4);
    expect(await moult('status dev')).toMatch(/next: .*replace .*etcd-2/);
    await moult('repair dev');
    expect(await moult('destroy dev --yes', 4)).toContain('reason: resize-unfinished');

    await team.edit('"nodes":5', '"nodes":3');
    await team.killMoult('apply dev --yes', 'no node will use it again');
    await moult('apply dev --yes');
    await expectPublished(3);
    expect(await moult('rollback dev --yes', 4)).toContain('reason: resize-refused');
    await moult('plan dev');
    await using after = await lab.openForObservation();
    expect(await clusterValues(etcd, after.reach).missing(values)).toEqual([]);
  },
  stepMs,
);

test.each([
  ['etcd', 3, 5],
  ['etcd', 5, 3],
  ['consul', 3, 5],
  ['mongodb', 3, 5],
  ['postgres', 5, 3],
])(
  'a resize of %s from %i to %i nodes is rehearsed',
  async (name, from, to) => {
    const serviceVersion = packagedVersions[name] ?? '';
    await using team = await TeamFolder.installPacked();
    team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore) };
    await team.moult(`init ${name} --service-version ${serviceVersion}`);
    await team.edit('nodes: 3', `nodes: ${String(from)}`);
    const commit =
      'git init -q && git add moult.config.ts && git -c user.name=test -c user.email=test@example.com commit -qm start';
    expect(await team.run('sh', '-c', commit)).toMatchObject({ code: 0 });
    await team.edit(`nodes: ${String(from)}`, `nodes: ${String(to)}`);
    const said = await team.moult('rehearse --record record.json');
    process.stdout.write(`${said}\n`);
    expect(said).toContain(`${String(from)} → ${String(to)} nodes`);
    expect(JSON.parse((await team.run('cat', 'record.json')).said)).toMatchObject({
      from: { serviceVersion, definition: { nodes: from } },
      to: { serviceVersion, definition: { nodes: to } },
    });
  },
  stepMs,
);
