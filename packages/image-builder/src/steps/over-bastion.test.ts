import { EC2Client } from '@aws-sdk/client-ec2';
import { afterEach, expect, test, vi } from 'vitest';
import { overBastion } from './over-bastion.js';

afterEach(() => vi.unstubAllEnvs());

// Safety rule: a corporate network may use the same addresses as a local cloud, and the bastion would connect to those hosts.
test('machines of a local cloud are never reached over a bastion, those of AWS as the SSH configuration says', () => {
  vi.stubEnv('AWS_ENDPOINT_URL', undefined);
  const region = 'us-east-1';
  const ec2 = new EC2Client({ region });
  const endpoint = 'http://127.0.0.1:4566';
  expect(overBastion({ ec2, environment: {} }).through).toBeTypeOf('function');
  expect(overBastion({ ec2, environment: { AWS_ENDPOINT_URL: endpoint } })).toEqual({});
  expect(overBastion({ ec2: new EC2Client({ region, endpoint }), environment: {} })).toEqual({});
  vi.stubEnv('AWS_ENDPOINT_URL', endpoint);
  expect(overBastion({ ec2, environment: {} })).toEqual({});
});
