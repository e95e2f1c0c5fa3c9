import { expect, test } from 'vitest';
import { recordedSession } from '../testing/recorded-session.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { create } from '../provisioned/rollout/create.js';
import { upgrade } from '../provisioned/rollout/operate.js';
import { runProvisioned as connect } from './connect/run.js';
import { renewCertificates } from '../testing/run-commands.js';

test.each<[string, string, (session: ClusterSession) => Promise<unknown>]>([
  ['create', 'provisioning', create],
  ['upgrade', 'provisioning', upgrade],
  ['renew-certificates', 'rotations', (session) => renewCertificates(session, 'renew')],
  [
    'connect',
    'client',
    (session) =>
      connect({ session, variables: {}, definition: null, confirm: () => Promise.resolve(true) }, {}),
  ],
])('%s names the missing capability %s, and changes nothing', async (_, capability, command) => {
  const { session, store, writes } = recordedSession();
  const {
    provisioning: _provisioning,
    rotations: _rotations,
    client: _client,
    ...service
  } = session.release.service;
  const release = { ...session.release, service };
  const before = new Map(store.objects);
  await expect(command({ ...session, release })).rejects.toMatchObject({
    reasons: ['not-supported'],
    message: expect.stringContaining(`"${capability}"`) as string,
  });
  expect([writes, store.objects]).toEqual([[], before]);
});
