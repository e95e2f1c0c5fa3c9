import { expect, test } from 'vitest';
import { type ClusterSpec, clusterSpecSchema } from './cluster-spec.js';
import { spec, synthesise } from './testing/synthesised.js';

const isolated: ClusterSpec = { ...spec, isolation: { endpoints: ['ec2', 'ssm'] } };
const values = (resources: object | undefined): unknown[] => Object.values(resources ?? {});
const group = (construct: string): unknown =>
  expect.stringContaining(`aws_security_group.${construct}_group`);

test('isolated members may connect only to each other, and over HTTPS to the endpoints', async () => {
  const { resources } = await synthesise(clusterSpecSchema.parse(isolated));
  const https = { ip_protocol: 'tcp', from_port: 443, to_port: 443 };
  expect(values(resources['aws_vpc_security_group_egress_rule'])).toMatchObject([
    { security_group_id: group('firewall'), referenced_security_group_id: group('firewall') },
    { security_group_id: group('firewall'), referenced_security_group_id: group('isolation'), ...https },
  ]);
  expect(values(resources['aws_vpc_security_group_ingress_rule'])).toContainEqual(
    expect.objectContaining({
      security_group_id: group('isolation'),
      referenced_security_group_id: group('firewall'),
      ...https,
    }),
  );
});

test('the endpoints have the usual DNS names, avoid the service addresses, and allow only what the role may do', async () => {
  const { resources } = await synthesise(isolated);
  const [role] = Object.values(resources['aws_iam_role_policy'] ?? {});
  const { Statement } = JSON.parse(String(role?.['policy'])) as { Statement: { Effect: string }[] };
  const common = {
    vpc_endpoint_type: 'Interface',
    private_dns_enabled: true,
    security_group_ids: [group('isolation')],
    depends_on: spec.zones.map((): unknown => expect.stringContaining('aws_ec2_subnet_cidr_reservation')),
    policy: JSON.stringify({
      Version: '2012-10-17',
      Statement: Statement.filter(({ Effect }) => Effect === 'Allow').map((one) => ({
        ...one,
        Principal: '*',
      })),
    }),
  };
  expect(values(resources['aws_vpc_endpoint'])).toMatchObject([
    { service_name: 'com.amazonaws.eu-central-1.ec2', ...common },
    { service_name: 'com.amazonaws.eu-central-1.ssm', ...common },
  ]);
  expect(values(resources['aws_vpc'])).toMatchObject([
    { enable_dns_support: true, enable_dns_hostnames: true },
  ]);
});

test("an isolated cluster gets none of the owner's policies", async () => {
  const rolePolicies = ['arn:aws:iam::aws:policy/AmazonS3FullAccess'];
  const { resources } = await synthesise({ ...isolated, rolePolicies });
  expect(resources).not.toHaveProperty('aws_iam_role_policy_attachment');
});
