import { hostname } from 'node:os';
import { expect, test } from 'vitest';
import { root } from './baseline.js';
import { scrub } from './record-cloud.js';

test('secrets become dummies of the same shape, and the names of this host neutral ones', () => {
  const pem = '-----BEGIN PRIVATE KEY-----\nMC4C+/==\n-----END PRIVATE KEY-----\n';
  const stored = {
    pem,
    gossip: 'c2VjcmV0IQ==',
    holder: `root@${hostname()}-42-abc`,
    path: `${root}/.moult/released/8a8bce09/infra`,
  };
  expect(JSON.parse(scrub(JSON.stringify(stored), [pem, stored.gossip]))).toEqual({
    pem: '-----BEGIN PRIVATE KEY-----\nAAAAAA==\n-----END PRIVATE KEY-----\n',
    gossip: 'AAAAAAAAAA==',
    holder: 'operator@laptop-42-abc',
    path: '/home/operator/moult/infra',
  });
});
