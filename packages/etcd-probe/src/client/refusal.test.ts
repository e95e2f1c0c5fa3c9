import { silenceOf } from '@moult/member-probe/internal';
import { expect, test } from 'vitest';
import { readRefusal } from './refusal.js';

const asked = { member: 'etcd-1', question: '/v3/maintenance/status' };

// Source of the messages and codes: https://github.com/etcd-io/etcd/blob/v3.6.0/api/v3rpc/rpctypes/error.go
test.each([
  ['etcdserver: permission denied', 7, 'no-rights'],
  ['etcdserver: invalid auth token', 16, 'no-rights'],
  ['etcdserver: user name is empty', 3, 'no-rights'],
  // The code of this error changed in 3.6.
  ['etcdserver: rpc not supported for learner', 14, 'learner'],
  ['etcdserver: rpc not supported for learner', 9, 'learner'],
  ['etcdserver: no leader', 14, undefined],
])('the classification of the error "%s"', (message, code, heard) => {
  const refused = readRefusal(asked, JSON.stringify({ code, message }), 503);
  expect(silenceOf(refused).heard).toBe(heard);
});
