import { EtcdRefused } from '@moult/etcd-probe/internal';
import { expect, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import { memberFindings, identityFailure, determineReaders } from './ask-members.js';

const asked = { member: 'a', question: '/v3/maintenance/status' };
const about = { node: 'a', configuration: ['/etc/etcd/etcd.yml'] };

test('the finding for a member without a JSON gateway names the setting and the restart', () => {
  const found = identityFailure(
    adoptable.etcd.adoption,
    new EtcdRefused(asked, 5, '404 404 page not found'),
    about,
  );
  expect(found.next).toBe(
    'Write enable-grpc-gateway: true into /etc/etcd/etcd.yml, and restart one member after the other.',
  );
});

test('a learner, and a member that requires authentication, are refused with a remedy', () => {
  const learner = new EtcdRefused(asked, 14, 'etcdserver: rpc not supported for learner');
  expect(identityFailure(adoptable.etcd.adoption, learner, about).next).toContain('etcdctl member promote');
  const shut = new EtcdRefused(asked, 3, 'etcdserver: user name is empty');
  expect(identityFailure(adoptable.etcd.adoption, shut, about).next).toContain('ETCDCTL_USER');
});

// Safety rule: a member that is unhealthy or denies reads must not be taken out of service.
test('every problem of the members is a refusal; a caution is a warning', () => {
  const node = 'a';
  const silent = { kind: 'silent', because: 'user name is empty', heard: 'no-rights' } as const;
  const found = memberFindings(adoptable.etcd.adoption, ['c knows no leader'], {
    members: [{ node, at: 0, answer: silent }],
    unsafe: [{ node, setting: 'learner', value: 'true', because: 'promote it' }],
    cautions: ['the quota is nearly used up'],
  });
  expect(found.map(({ kind }) => kind)).toEqual(['refused', 'refused', 'refused', 'warning']);
});

test('a member that requires a client certificate does not count as open to anonymous reads', async () => {
  const nodes = [{ name: 'a', api: { scheme: 'https', host: '127.0.0.1', port: 2379 } }] as const;
  const reach = { nodes, access: { tls: { ca: 'ca', cert: 'cert', key: 'key' } } };
  const requiring: Parameters<typeof determineReaders>[1] = (_, { tls }) =>
    tls.cert === undefined ? Promise.reject(new Error('certificate required')) : Promise.resolve();
  expect(await determineReaders(reach, requiring)).toBe('with-certificate');
  expect(await determineReaders(reach, () => Promise.resolve())).toBe('everybody');
});
