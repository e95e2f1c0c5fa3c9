import type { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { awaitAddresses } from './await-addresses.js';

const listing = (instance: object) => () => Promise.resolve({ Reservations: [{ Instances: [instance] }] });

test('an instance that is not visible yet, or still pending, is waited for', async () => {
  const answers = [
    () => Promise.reject(Object.assign(new Error('no such id'), { name: 'InvalidInstanceID.NotFound' })),
    () => Promise.resolve({ Reservations: [] }),
    listing({ State: { Name: 'pending' }, PrivateIpAddress: '10.0.0.4' }),
    listing({ State: { Name: 'running' }, PrivateIpAddress: '10.0.0.4', PublicIpAddress: '192.0.2.1' }),
  ];
  const ec2 = { send: () => answers.shift()?.() } as unknown as EC2Client;
  expect(await awaitAddresses(ec2, 'i-1')).toEqual({ private: '10.0.0.4', public: '192.0.2.1' });
});
