import { once } from 'node:events';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { validFrom } from '@moult/member-probe/internal/certificates';
import { expect, test } from 'vitest';
import { generateEtcdSecrets } from '../secrets/new-etcd-secrets.js';
import { etcdResize } from './resize.js';

test('a member is added as a learner, in place of that of an earlier attempt', async () => {
  const nodes = [{ name: 'kv-1', serviceAddress: '10.0.0.1' }];
  const secrets = await generateEtcdSecrets({ nodes, validity: validFrom(Date.now()) });
  const [pair, peerURLs] = [secrets.get('server-kv-1'), ['https://10.0.0.4:2380']];
  const reply = {
    etcdserver: '3.5.30',
    etcdcluster: '3.5.0',
    members: [{ ID: '4', name: 'kv-4', peerURLs }],
  };
  const changes: unknown[] = [];
  await using server = createServer({ key: pair, cert: pair }, (request, response) => {
    void text(request).then((body) => {
      if (/add|remove/.test(request.url ?? '')) changes.push(JSON.parse(body));
      response.end(JSON.stringify(reply));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const dial = () => Promise.resolve(connect((server.address() as AddressInfo).port, '127.0.0.1'));
  await etcdResize.add?.({
    connection: {
      nodes: ['kv-1'],
      now: Date.now,
      forward: () => Promise.resolve(dial),
      secrets: () => Promise.resolve(secrets),
    },
    node: { name: 'kv-4', zone: 'a', serviceAddress: '10.0.0.4' },
  });
  expect(changes).toEqual([{ ID: '4' }, { peerURLs, isLearner: true }]);
});
