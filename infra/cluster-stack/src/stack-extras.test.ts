import { expect, test } from 'vitest';
import { spec, synthesise } from './testing/synthesised.js';

const values = (resources: object | undefined): unknown[] => Object.values(resources ?? {});

test("every resource that takes tags has the owner's, beside its own", async () => {
  const clients = { ports: [{ name: 'client', port: 2379, protocol: 'tcp' as const }], from: [] };
  const { resources } = await synthesise({ ...spec, clients, tags: { team: 'payments' } });
  const untagged = Object.entries(resources).flatMap(([type, all]) =>
    Object.values(all).some(({ tags }) => (tags as { team?: string } | undefined)?.team !== 'payments')
      ? [type]
      : [],
  );
  // AWS does not support tags on these resources.
  expect(untagged.sort()).toEqual([
    'aws_ec2_subnet_cidr_reservation',
    'aws_iam_role_policy',
    'aws_route',
    'aws_route_table_association',
  ]);
  expect(values(resources['aws_ebs_volume'])[0]).toMatchObject({ tags: { 'moult:node': 'consul-1' } });
});

test('a monitoring port gets one rule for each source, and a policy is attached to the role', async () => {
  const policyArn = 'arn:aws:iam::aws:policy/CloudWatchAgentServerPolicy';
  const port = { port: 9100, protocol: 'tcp' as const, from: ['10.9.0.0/16', 'sg-0123456789abcdef0'] };
  const { resources } = await synthesise({
    ...spec,
    rolePolicies: [policyArn],
    monitoringPorts: [port, port],
  });
  const rules = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {}).filter(
    (rule) => rule['to_port'] === 9100,
  );
  expect(rules).toMatchObject([
    { cidr_ipv4: '10.9.0.0/16' },
    { referenced_security_group_id: 'sg-0123456789abcdef0' },
  ]);
  expect(values(resources['aws_iam_role_policy_attachment'])).toMatchObject([{ policy_arn: policyArn }]);
});

test('a source that is both a client and monitoring gets one rule for the client port', async () => {
  const [port, from] = [{ port: 5432, protocol: 'tcp' as const }, ['10.9.0.0/16']];
  const { resources } = await synthesise({
    ...spec,
    clients: { ports: [{ name: 'client', ...port }], from },
    monitoringPorts: [
      { ...port, from },
      { ...port, port: 8008, from },
    ],
  });
  const rules = Object.values(resources['aws_vpc_security_group_ingress_rule'] ?? {});
  const ports = rules.filter((rule) => rule['cidr_ipv4'] === from[0]).map((rule) => rule['to_port']);
  expect(ports.toSorted()).toEqual([5432, 8008]);
});

test.each([
  [{ volumeType: 'gp3' }, { type: 'gp3', iops: 3000 }],
  [
    { volumeType: 'io2', volumeIops: 4000 },
    { type: 'io2', iops: 4000 },
  ],
] as const)('Terraform manages the volume type of %j', async (extras, expected) => {
  const { resources } = await synthesise({ ...spec, ...extras });
  const lifecycle = { ignore_changes: ['tags', 'throughput', 'multi_attach_enabled'] };
  expect(values(resources['aws_ebs_volume'])[0]).toMatchObject({ ...expected, lifecycle });
});

test('the instances reach only their own archive in the state bucket', async () => {
  const { resources } = await synthesise({ ...spec, archiveAccess: true });
  const [role] = Object.values(resources['aws_iam_role_policy'] ?? {});
  const { Statement } = JSON.parse(String(role?.['policy'])) as { Statement: object[] };
  const [bucket, folder] = [
    `arn:aws:s3:::${spec.stateBucket}`,
    `moult/${spec.environment}/${spec.cluster}/archive/*`,
  ];
  expect(Statement.filter((one) => JSON.stringify(one).includes('s3:'))).toMatchObject([
    { Action: 's3:ListBucket', Resource: bucket, Condition: { StringLike: { 's3:prefix': folder } } },
    { Action: ['s3:GetObject', 's3:PutObject', 's3:DeleteObject'], Resource: `${bucket}/${folder}` },
  ]);
});

test.each([250, undefined])(
  'Terraform manages the throughput only if it is given: %s',
  async (throughput) => {
    const { resources } = await synthesise({ ...spec, ...(throughput && { volumeThroughput: throughput }) });
    const [volume] = Object.values(resources['aws_ebs_volume'] ?? {});
    expect(volume?.['throughput']).toBe(throughput);
    expect(JSON.stringify(volume?.['lifecycle']).includes('throughput')).toBe(throughput === undefined);
  },
);
