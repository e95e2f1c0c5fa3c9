import { expect, test } from 'vitest';
import { fakeCluster } from '../test-support/fake-cluster.js';

/** The members that are asked for a snapshot. `a` leads, and the sentinel has the revision 5. */
async function listSources(statusOfFollower: object): Promise<readonly string[]> {
  const { driver, membersAsked } = fakeCluster({
    entries: [
      { key: btoa('sentinel'), value: btoa('plan a'), create_revision: '5', mod_revision: '5', version: '1' },
    ],
    status: (node) => ({ ...(node === 'b' && statusOfFollower) }),
    extra: () => ({
      json: { header: { cluster_id: '9', member_id: '1', revision: '5', raft_term: '2' }, succeeded: true },
    }),
  });
  await driver.saveSnapshot('plan', 'a', { token: 't', notAfter: 60_000 });
  return membersAsked('/v3/maintenance/snapshot');
}

test('a snapshot is taken from a follower', async () => {
  expect(await listSources({})).toEqual(['b']);
});

test.each([
  { isLearner: true },
  { errors: ['memberID:2 alarm:CORRUPT'] },
  { header: { cluster_id: '9', member_id: '2', revision: '4', raft_term: '2' } },
])('it is taken from the leader if the follower reports %j', async (status) => {
  expect(await listSources(status)).toEqual(['a']);
});
