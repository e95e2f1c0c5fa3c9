import { outcomeOfError } from '@moult/member-probe/internal';
import { expect, test } from 'vitest';
import { EtcdRefused, grpcCodes } from '../client/refusal.js';
import { isTransient } from './outcome.js';

const asked = { member: 'etcd-1', question: '/v3/kv/put' };

// The errors of etcd's server, and their gRPC codes: https://github.com/etcd-io/etcd/blob/v3.6.0/api/v3rpc/rpctypes/error.go
const unknown = 2;

test.each([
  ['etcdserver: too many requests', unknown, 'again'],
  ['etcdserver: too many requests', grpcCodes.resourceExhausted, 'again'],
  ['etcdserver: mvcc: database space exceeded', grpcCodes.resourceExhausted, 'refused'],
])('"%s" with code %i: %s', (says, code, kind) => {
  expect(outcomeOfError(new EtcdRefused(asked, code, says), isTransient).kind).toBe(kind);
});
