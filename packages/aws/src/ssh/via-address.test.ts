// @module-tag programs
import { expect, test } from 'vitest';
import { instanceAnswer, noInstance } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { findViaAddress } from './via-address.js';

/** With no `ssh` on the path, host names are used as given. */
const environment = { PATH: '/nowhere' };
const bastion = { kind: 'bastion', jump: 'ops@203.0.113.9:2222' } as const;
const endpoint = { kind: 'endpoint', id: 'eice-0a' } as const;

test('a bastion’s source address is its private one, which EC2 reports', async () => {
  const answer = instanceAnswer().replace(
    '<instanceId>',
    '<privateIpAddress>10.0.9.4</privateIpAddress><instanceId>',
  );
  const { ec2, calls } = scriptedEc2({ DescribeInstances: [answer] });
  expect(await findViaAddress(bastion, { ec2, environment })).toBe('10.0.9.4');
  expect(calls[0]?.get('Filter.1.Value.1')).toBe('203.0.113.9');
});

test('a bastion that is reached at a private address needs no EC2 call', async () => {
  const { ec2, calls } = scriptedEc2({});
  expect(await findViaAddress({ kind: 'bastion', jump: 'outer,10.0.9.4' }, { ec2, environment })).toBe(
    '10.0.9.4',
  );
  expect(calls).toEqual([]);
});

test('the user must supply the address of a bastion in another account', async () => {
  const { ec2 } = scriptedEc2({ DescribeInstances: [noInstance] });
  await expect(findViaAddress(bastion, { ec2, environment })).rejects.toThrow(
    'no instance of this account and region has the address 203.0.113.9 of the bastion',
  );
});

test('an EC2 Instance Connect Endpoint is seen by the address of its interface', async () => {
  const { ec2 } = scriptedEc2({
    DescribeInstanceConnectEndpoints: [
      '<instanceConnectEndpointSet><item><preserveClientIp>false</preserveClientIp><networkInterfaceIdSet><item>eni-9</item></networkInterfaceIdSet></item></instanceConnectEndpointSet>',
    ],
    DescribeNetworkInterfaces: [
      '<networkInterfaceSet><item><privateIpAddress>10.0.3.8</privateIpAddress></item></networkInterfaceSet>',
    ],
  });
  expect(await findViaAddress(endpoint, { ec2, environment })).toBe('10.0.3.8');
});
