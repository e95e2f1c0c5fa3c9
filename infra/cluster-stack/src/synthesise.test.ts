import util from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { type ClusterSpec, clusterSpecSchema } from './cluster-spec.js';
import { regionalRole } from './role-names.js';
import { spec, synthesise } from './testing/synthesised.js';

const throwaway: ClusterSpec = { ...spec, lifetime: { kind: 'throwaway', expires: '2026-01-01T00:00:00Z' } };

describe('the synthesised stack', () => {
  test('matches the golden file byte for byte', async () => {
    const { text } = await synthesise(spec);
    await expect(text).toMatchFileSnapshot('__golden__/cluster-of-three.tf.json');
  });

  test('outputs its settings, so that the next command can read them back', async () => {
    const choices = { strategy: 'replace', operatorFrom: 'given', imageFrom: 'id' } as const;
    const { text } = await synthesise({ ...spec, choices });
    const { output } = JSON.parse(text) as { output: { cluster: { value: { choices: object } } } };
    expect(output.cluster.value.choices).toEqual({
      ...choices,
      instanceType: 't3.small',
      keyPair: 'operator',
      operatorCidr: '203.0.113.7/32',
      dataVolumeGiB: 8,
    });
  });

  test('needs no call for which Node.js prints a deprecation warning', async () => {
    const isArray = vi.spyOn(util, 'isArray');
    onTestFinished(() => isArray.mockRestore());
    await synthesise(spec);
    expect(isArray).not.toHaveBeenCalled();
  });

  test('has no instances, because the engine manages those', async () => {
    const { resources } = await synthesise(spec);
    expect(
      Object.keys(resources).filter((type) => /instance$|autoscaling|network_interface/.test(type)),
    ).toEqual([]);
  });

  test('allows ingress only from peers and the operator, and none to the API ports', async () => {
    const { resources } = await synthesise(spec);
    const rules = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
    const from = rules.map((rule) => [rule['from_port'], rule['to_port'], rule['cidr_ipv4'] ?? 'peers']);
    expect(from.map(String).sort()).toEqual([
      '22,22,203.0.113.7/32',
      '8300,8300,peers',
      '8301,8301,peers',
      '8301,8301,peers',
    ]);
  });

  test('opens the ports of another service instead, and those only', async () => {
    const { resources } = await synthesise({
      ...spec,
      peerPorts: [{ name: 'peers', port: 2380, protocol: 'tcp' }],
    });
    const rules = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
    expect(
      rules.map((rule) => [rule['from_port'], rule['ip_protocol'], rule['cidr_ipv4'] ?? 'peers']),
    ).toEqual([
      [2380, 'tcp', 'peers'],
      [22, 'tcp', '203.0.113.7/32'],
    ]);
  });

  test('requires IMDSv2 with one hop, encrypts root and data, and leaves network interfaces to the launch', async () => {
    const { resources } = await synthesise(spec);
    const [template] = Object.values(resources['aws_launch_template'] ?? {});
    expect(template).toMatchObject({
      metadata_options: { http_tokens: 'required', http_put_response_hop_limit: 1 },
      block_device_mappings: [{ ebs: { encrypted: 'true' } }],
    });
    expect(template).not.toHaveProperty('network_interfaces');
    for (const volume of Object.values(resources['aws_ebs_volume'] ?? {}))
      expect(volume['encrypted']).toBe(true);
  });

  test('protects data volumes, except in a throwaway environment', async () => {
    const protectedOnes = async (of: ClusterSpec): Promise<unknown[]> =>
      Object.values((await synthesise(of)).resources['aws_ebs_volume'] ?? {}).map(
        (volume) => (volume['lifecycle'] as Record<string, unknown>)['prevent_destroy'],
      );
    expect(await protectedOnes(spec)).toEqual([true, true, true]);
    expect(await protectedOnes(throwaway)).toEqual([false, false, false]);
  });

  // Safety rule: backups select volumes by tag, and would stop silently if an upgrade removed the tag.
  test('keeps the tags that other tools have added to its resources', async () => {
    const { resources } = await synthesise(spec);
    const untagged = ['aws_route', 'aws_route_table_association', 'aws_ec2_subnet_cidr_reservation'];
    for (const [type, ones] of Object.entries(resources)) {
      if (untagged.includes(type) || type === 'aws_iam_role_policy') continue;
      for (const one of Object.values(ones)) {
        expect(one['lifecycle'], type).toMatchObject({
          ignore_changes: expect.arrayContaining(['tags']) as unknown,
        });
      }
    }
  });

  test('keeps the size of a volume that is larger than requested', async () => {
    const { resources } = await synthesise({ ...spec, volumeSizes: { 'consul-2': 20, 'consul-3': 2 } });
    const sizes = Object.values(resources['aws_ebs_volume'] ?? {}).map(({ size }) => size);
    expect(sizes).toEqual([8, 20, 8]);
  });

  test('names the root device as the image does', async () => {
    const { resources } = await synthesise({ ...spec, rootDevice: '/dev/sda1' });
    const [template] = Object.values(resources['aws_launch_template'] ?? {});
    expect(template).toMatchObject({ block_device_mappings: [{ device_name: '/dev/sda1' }] });
  });

  test('gives a new cluster a regional role name, and keeps that of an existing one', async () => {
    const roles = async (of: ClusterSpec): Promise<unknown> => {
      const { resources } = await synthesise(of);
      return ['aws_iam_role', 'aws_iam_instance_profile'].map((type) =>
        Object.values(resources[type] ?? {}).map(({ name, path }) => [name, path]),
      );
    };
    const roleName = regionalRole(spec);
    const regional = ['prod-consul-eu-central-1', '/moult/prod/consul/eu-central-1/'];
    expect(await roles({ ...spec, roleName })).toEqual([[regional], [regional]]);
    const old = ['prod-consul', '/moult/prod/consul/'];
    expect(await roles({ ...spec, roleName: 'prod-consul' })).toEqual([[old], [old]]);
    expect(await roles(spec)).toEqual([[old], [old]]);
  });

  test.each([
    ['us-gov-west-1', 'aws-us-gov'],
    ['cn-north-1', 'aws-cn'],
    ['eusc-de-east-1', 'aws-eusc'],
  ])('in %s the role’s ARNs use the partition %s', async (region, partition) => {
    const { text } = await synthesise({ ...spec, region });
    expect(text).toContain(`arn:${partition}:ssm:${region}:`);
    expect(text).not.toContain('arn:aws:');
    // In China, IAM rejects a trust policy with the usual EC2 principal.
    const ec2 = region.startsWith('cn-') ? 'ec2.amazonaws.com.cn' : 'ec2.amazonaws.com';
    expect(text).toContain(String.raw`\"Service\":\"${ec2}\"`);
  });

  test('lets the instance role read its own cluster’s secrets, and change nothing', async () => {
    const { resources } = await synthesise(spec);
    const [policy] = Object.values(resources['aws_iam_role_policy'] ?? {});
    const statements = z
      .object({
        Statement: z.array(
          z.object({ Action: z.union([z.string(), z.array(z.string())]), Resource: z.unknown().optional() }),
        ),
      })
      .parse(JSON.parse(z.string().parse(policy?.['policy']))).Statement;
    const actions = statements.flatMap(({ Action }) => Action);
    expect(actions.filter((action) => !/^(ec2:Describe|ssm:Get)/.test(action))).toEqual([]);
    expect(JSON.stringify(statements)).toContain('parameter/moult/prod/consul/*');
  });

  test('locks its state in the bucket, under its environment and cluster', async () => {
    const { text } = await synthesise(spec);
    const { terraform } = JSON.parse(text) as { terraform: { backend: { s3: unknown } } };
    expect(terraform.backend.s3).toMatchObject({
      key: 'terraform/prod/consul',
      encrypt: true,
      use_lockfile: true,
    });
  });

  test.each(['ap-east-2', 'ap-southeast-6', 'eusc-de-east-1'])(
    'skips the validation of the new region %s',
    async (region) => {
      const { text } = await synthesise({ ...spec, region });
      const skips = { region, skip_region_validation: true };
      expect(JSON.parse(text)).toMatchObject({
        terraform: { backend: { s3: skips } },
        provider: { aws: [skips] },
      });
    },
  );
});

describe('a wrong spec is refused, naming the field', () => {
  test.each<[keyof ClusterSpec, unknown, RegExp]>([
    ['environment', 'Prod', /lower-case/],
    ['nodes', 49, /from 3 to 48/],
    ['cidr', '10.77.0.0/24', /between \/16 and \/22/],
    ['cidr', '10.77.1.0/16', /first address/],
    ['cidr', '8.8.0.0/16', /private/],
    ['operatorCidr', '0.0.0.0/0', /whole internet/],
    ['operatorCidr', '203.0.113.7/24', /first address/],
    ['zones', ['a', 'a', 'b'], /different zones/],
    ['imageId', 'consul', /image id/],
    ['region', 'Frankfurt', /region/],
    ['peerPorts', [], /at least one/],
    ['userData', 'x'.repeat(12_001), /12000/],
    ['clients', { ports: [], from: ['0.0.0.0/0'] }, /open to too many/],
    ['clients', { ports: [], from: ['10.20.1.0/16'] }, /10\.20\.0\.0\/16/],
    ['clients', { ports: [], from: ['office'] }, /must be a security group/],
    ['clients', { ports: [{ name: 'ssh2', port: 22, protocol: 'tcp' }], from: [] }, /from 1024 on/],
  ])('%s (%#)', (field, value, says) => {
    const { error } = clusterSpecSchema.safeParse({ ...spec, [field]: value });
    expect(error?.issues.map(({ path, message }) => [path[0], says.test(message)])).toContainEqual([
      field,
      true,
    ]);
  });

  test.each<[unknown, RegExp]>([
    [{ name: 'ssh', port: 2380, protocol: 'tcp' }, /must not be one of/],
    [{ name: 'peers', port: 22, protocol: 'tcp' }, /from 1024 on/],
    [{ name: 'Peers', port: 2380, protocol: 'tcp' }, /lower-case/],
  ])('and so is the peer port %o', (port, says) => {
    const { error } = clusterSpecSchema.safeParse({ ...spec, peerPorts: [port] });
    expect(error?.issues.map(({ path, message }) => [path[0], says.test(message)])).toEqual([
      ['peerPorts', true],
    ]);
  });

  test('and so are two peer ports of one name', () => {
    const port = { name: 'peers', port: 2380, protocol: 'tcp' };
    expect(clusterSpecSchema.safeParse({ ...spec, peerPorts: [port, port] }).error?.message).toContain(
      'different names',
    );
  });

  test('and so is an unknown field', () => {
    expect(clusterSpecSchema.safeParse({ ...spec, nodeCount: 3 }).error?.message).toContain('nodeCount');
  });
});
