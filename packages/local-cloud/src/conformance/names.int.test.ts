import { DescribeNetworkInterfacesCommand } from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import { loginOf } from './ssh-probe.js';
import { runOverSsh } from './login.js';
import type { Place } from './place.js';
import { row } from './row.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';

let target: Target;
let place: Place;
usePlace(59, {
  begin: (fixture) => {
    ({ target, place } = fixture);
  },
});

row(
  'an instance has EC2’s host name, and other instances can resolve it',
  {
    doc: 'https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/hostname-types.html',
    machines: true,
  },
  async () => {
    const [first, second] = [await place.runUp(), await place.runUp()];
    const domain = target.region === 'us-east-1' ? 'ec2.internal' : `${target.region}.compute.internal`;
    const name = `ip-${first.PrivateIpAddress.replaceAll('.', '-')}.${domain}`;
    expect(first.PrivateDnsName).toBe(name);
    const { NetworkInterfaces } = await target.ec2.send(
      new DescribeNetworkInterfacesCommand({
        Filters: [{ Name: 'private-dns-name', Values: [name] }],
      }),
    );
    expect(NetworkInterfaces?.map(({ PrivateIpAddress }) => PrivateIpAddress)).toEqual([
      first.PrivateIpAddress,
    ]);
    const found = await runOverSsh(
      target,
      place,
      loginOf(second),
      `getent ahostsv4 ${name} | head -n 1 | cut -d' ' -f1; hostname`,
    );
    expect(found.trim().split('\n')).toEqual([
      first.PrivateIpAddress,
      `ip-${second.PrivateIpAddress.replaceAll('.', '-')}`,
    ]);
  },
);
