import { Readable } from 'node:stream';
import type { DescribeLaunchTemplateVersionsCommand, EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { nameLaunchSource, parseLaunchSource } from './launch-source.js';
import { ScalingGroupClient } from './scaling-group.js';

const specification = '<LaunchTemplateId>lt-1</LaunchTemplateId><Version>$Latest</Version>';
const template = `<LaunchTemplate>${specification}</LaunchTemplate>`;
const mixed = (overrides: string, distribution = '') =>
  `<MixedInstancesPolicy><LaunchTemplate><LaunchTemplateSpecification>${specification}</LaunchTemplateSpecification><Overrides><member>${overrides}</member></Overrides></LaunchTemplate><InstancesDistribution>${distribution}</InstancesDistribution></MixedInstancesPolicy>`;

/** A client of a group with these XML elements. `fault` is the error code of every change. */
function createClient(group: string, { data = {}, fault = '' } = {}) {
  const queries: URLSearchParams[] = [];
  const results: Record<string, string> = {
    DescribeAutoScalingGroups: `<AutoScalingGroups><member><AutoScalingGroupName>kv</AutoScalingGroupName>${group}</member></AutoScalingGroups>`,
    DescribeLaunchConfigurations:
      '<LaunchConfigurations><member><ImageId>ami-1</ImageId><SpotPrice>0.1</SpotPrice></member></LaunchConfigurations>',
  };
  const handle = ({ body }: { body: string }) => {
    const query = new URLSearchParams(body);
    const action = query.get('Action') ?? '';
    queries.push(query);
    const xml =
      fault === ''
        ? `<${action}Response><${action}Result>${results[action] ?? ''}</${action}Result></${action}Response>`
        : `<ErrorResponse><Error><Code>${fault}</Code></Error></ErrorResponse>`;
    return Promise.resolve({
      response: {
        statusCode: fault === '' ? 200 : 400,
        headers: {},
        body: Readable.from([Buffer.from(xml)]),
      },
    });
  };
  const send = ({ input }: DescribeLaunchTemplateVersionsCommand) => {
    const ImageId = input.ResolveAlias === true ? 'ami-7' : 'resolve:ssm:/images/kv';
    return Promise.resolve({
      LaunchTemplateVersions: [{ VersionNumber: 7, LaunchTemplateData: { ImageId, ...data } }],
    });
  };
  const ec2Reads = { send } as unknown as EC2Client;
  const client = {
    region: 'us-east-1',
    credentials: { accessKeyId: 'x', secretAccessKey: 'x' },
    requestHandler: { handle },
  };
  return { client: new ScalingGroupClient({ name: 'kv', client, ec2Reads, now: () => 1 }), queries };
}

test.each([template, mixed('<InstanceType>m7i.large</InstanceType>')])(
  'a group with one template is supported, and its version and image are resolved',
  async (group) => {
    const { group: seen } = await createClient(group).client.survey();
    expect(seen).toMatchObject({
      source: 'version 7 of the launch template lt-1',
      image: 'ami-7',
      blockers: [],
    });
  },
);

test.each([
  ['a warm pool', `${template}<WarmPoolConfiguration><MinSize>1</MinSize></WarmPoolConfiguration>`, {}],
  ['Spot', template, { InstanceMarketOptions: { MarketType: 'spot' } }],
  ['Spot', '<LaunchConfigurationName>old</LaunchConfigurationName>', {}],
  ['Spot', mixed('', '<OnDemandPercentageAboveBaseCapacity>50</OnDemandPercentageAboveBaseCapacity>'), {}],
  ['weighted capacity', mixed('<WeightedCapacity>2</WeightedCapacity>'), {}],
  ['weighted capacity', `${template}<DesiredCapacityType>vcpu</DesiredCapacityType>`, {}],
  [
    'several launch templates',
    mixed(`<LaunchTemplateSpecification>${specification}</LaunchTemplateSpecification>`),
    {},
  ],
])('a group with %s has a blocker', async (cause, group, data) => {
  expect((await createClient(group, { data }).client.survey()).group.blockers).toEqual([
    expect.stringContaining(cause),
  ]);
});

test.each(['enter-standby', 'terminate-in-group'] as const)(
  '%s keeps the capacity, and is not sent once the lease has expired',
  async (kind) => {
    const { client, queries } = createClient(template);
    expect((await client.change({ kind, instance: 'i-1' }, { token: '', notAfter: 1 })).kind).toBe('again');
    expect(queries).toEqual([]);
    expect((await client.change({ kind, instance: 'i-1' }, { token: '', notAfter: 2 })).kind).toBe('done');
    expect(queries.map((query) => query.get('ShouldDecrementDesiredCapacity'))).toEqual(['false']);
  },
);

test.each([
  ['ValidationError', 'again'],
  ['ScalingActivityInProgress', 'again'],
  ['AccessDenied', 'refused'],
])('after %s, a change has the outcome %s', async (fault, kind) => {
  const { client } = createClient(template, { fault });
  const effect = { kind: 'terminate-in-group', instance: 'i-1' } as const;
  expect((await client.change(effect, { token: '', notAfter: 2 })).kind).toBe(kind);
});

test.each([{ template: 'lt-1', version: '7' }, { configuration: 'version 1 of consul' }])(
  'the name of %j can be read back',
  (source) => {
    expect(parseLaunchSource(nameLaunchSource(source))).toEqual(source);
  },
);
