import { expect, test } from 'vitest';
import { ApiError } from '../protocol/error.js';
import { paperCloud } from '../testing/paper-cloud.js';

const filter = (name: string, value: string): string => `Filter.1.Name=${name}&Filter.1.Value.1=${value}`;

test('an instance with one address does not match the filter for secondary addresses', async () => {
  const cloud = await paperCloud({ staleReads: 'off' });
  const found = async (value: string): Promise<unknown> =>
    (await cloud.call('DescribeNetworkInterfaces', filter('addresses.primary', value)))[
      'networkInterfaceSet'
    ];
  await cloud.launch();
  expect([await found('true'), await found('false')]).toEqual([{ item: [expect.anything()] }, {}]);
  await cloud.launch('NetworkInterface.1.SecondaryPrivateIpAddressCount=1');
  expect(await found('false')).toEqual({ item: [expect.anything()] });
});

test('moto is queried with the filters that it supports, and skipped for instance-only filters', async () => {
  const cloud = await paperCloud();
  await cloud.call('DescribeNetworkInterfaces', filter('attachment.device-index', '0'));
  expect(cloud.asked).toEqual([]);
  await cloud.call('DescribeNetworkInterfaces', filter('tag:Name', 'x'));
  expect(cloud.asked.map(({ params }) => params)).toEqual([
    { 'Filter.1.Name': 'tag:Name', 'Filter.1.Value.1': 'x' },
  ]);
});

test('a moto failure is not reported as an empty list', async () => {
  const broken = () => {
    throw new ApiError('InternalError', 'moto broke', 500);
  };
  const cloud = await paperCloud({}, { DescribeNetworkInterfaces: broken });
  expect(await cloud.refusal('DescribeNetworkInterfaces')).toBe('InternalError');
});
