import { leaseEnded } from '@moult/member-probe/internal';
import { describe, expect, it } from 'vitest';
import type { FakeAnswer } from '../test-support/fake-member.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import type { Say } from '../test-support/fake-member.js';

const call = { token: 't', notAfter: 60_000 };
const refusing =
  (status: number, code: number, message: string): Say =>
  () => ({ status, json: { code, message } });

describe('a leadership transfer', () => {
  it('goes to the given member, and is done when the old leader reports that it no longer leads', async () => {
    let leader = 1;
    const moving: Say = () => {
      leader = 2;
      return { json: {} };
    };
    const { driver, changes } = fakeCluster({ extra: moving, leads: () => leader });
    expect(await driver.transferLeadership('a', 'b', call)).toEqual({
      kind: 'done',
      result: { leader: 'b' },
    });
    expect(changes()).toEqual(['/v3/maintenance/transfer-leadership']);
    const idle = await fakeCluster({ extra: () => ({ json: {} }) }).driver.transferLeadership('a', 'b', call);
    expect(idle).toEqual({ kind: 'again', because: 'a still leads' });
  });

  it('is done without a request if the member no longer leads', async () => {
    const { driver, changes } = fakeCluster({ leads: () => 2 });
    expect(await driver.transferLeadership('a', 'b', call)).toEqual({
      kind: 'done',
      result: { leader: 'b' },
    });
    expect(changes()).toEqual([]);
  });

  it('to an unknown member or a learner is refused without a request', async () => {
    const { driver, changes } = fakeCluster({ listed: [{ ID: '3', name: 'c', isLearner: true }] });
    expect(await driver.transferLeadership('a', 'd', call)).toMatchObject({ kind: 'refused' });
    expect(await driver.transferLeadership('a', 'c', call)).toMatchObject({ kind: 'refused' });
    expect(changes()).toEqual([]);
  });

  it('is refused by a member that does not know the call', async () => {
    const { driver } = fakeCluster();
    expect(await driver.transferLeadership('a', 'b', call)).toMatchObject({ kind: 'refused' });
  });
});

it('a follower that was read before a busy leader is read again, and the leader does not lag behind it', async () => {
  const positions = ['8', '9000'];
  const { driver } = fakeCluster({
    status: (node) => ({ raftAppliedIndex: node === 'a' ? '2000' : positions.shift() }),
  });
  expect((await driver.look(['a', 'b'])).members).toMatchObject([
    { answer: { healthy: true, appliedIndex: 2_000 } },
    { answer: { healthy: true, appliedIndex: 9_000 } },
  ]);
});

describe('a change', () => {
  it('sends no request after the lease has expired', async () => {
    const { driver, asked } = fakeCluster({ now: () => 60_000 });
    expect(await driver.transferLeadership('a', 'b', call)).toEqual({
      kind: 'again',
      because: leaseEnded.message,
    });
    expect(asked()).toBe(0);
  });

  it('is not sent if the lease expires between the read and the write', async () => {
    let asked = 0;
    const now = (): number => {
      asked += 1;
      // Simulates a process that was frozen after it first read the clock.
      return asked > 1 ? 60_000 : 1_000;
    };
    const { driver, changes } = fakeCluster({ now });
    expect(await driver.saveSnapshot('plan', 'a', call)).toMatchObject({ kind: 'again' });
    expect(changes()).toEqual([]);
  });

  it('waits while there is no leader', async () => {
    const { driver } = fakeCluster({ leads: () => 0 });
    expect(await driver.saveSnapshot('plan', 'a', call)).toEqual({
      kind: 'again',
      because: 'no member reports being the leader',
    });
  });

  it('whose response is lost reports that it may have been applied', async () => {
    const { driver } = fakeCluster({ extra: () => Promise.reject(new Error('socket hang up')) });
    expect(await driver.saveSnapshot('plan', 'a', call)).toMatchObject({ kind: 'unknown' });
  });

  it('without permission is refused, and one that finds no leader may be retried', async () => {
    const forbidden = fakeCluster({ extra: refusing(403, 7, 'etcdserver: permission denied') });
    expect(await forbidden.driver.saveSnapshot('plan', 'a', call)).toMatchObject({
      kind: 'refused',
      because: 'etcdserver: permission denied (/v3/kv/txn)',
    });
    const leaderless = fakeCluster({ extra: refusing(503, 14, 'etcdserver: no leader') });
    expect(await leaderless.driver.saveSnapshot('plan', 'a', call)).toMatchObject({ kind: 'again' });
  });
});

describe('an observation', () => {
  it('reports a member as unreachable if another one responds in its place or the connection fails', async () => {
    const { members } = await fakeCluster().driver.look(['a', 'impostor', 'gone']);
    expect(
      members.map(({ node, answer }) => [node, answer.kind === 'silent' ? answer.because : 'answered']),
    ).toEqual([
      ['a', 'answered'],
      ['impostor', 'a answers at its address'],
      ['gone', 'no way there'],
    ]);
  });

  it('of a healthy cluster finds nothing unsafe, and the same data everywhere', async () => {
    const { members, unsafe, guard } = await fakeCluster().driver.look(['a', 'b']);
    expect(unsafe).toEqual([]);
    expect(guard).toEqual({ kind: 'not-needed' });
    const digests = members.map(({ answer }) => (answer.kind === 'answered' ? answer.digest : ''));
    expect(digests).toEqual(Array(2).fill('00000007 at 5, compacted to -1'));
  });

  it('reports the inputs of the version rules: authentication and the cluster version', async () => {
    const extra = (): FakeAnswer => ({ json: { etcdserver: '3.6.11', etcdcluster: '3.5.0' } });
    const { facts } = await fakeCluster({ extra }).driver.look(['a', 'b']);
    expect(facts).toEqual({ 'access control': 'off', 'cluster version': '3.5.0' });
    expect((await fakeCluster().driver.look(['a', 'b'])).facts).toEqual({ 'access control': 'off' });
  });

  it('of members with different data reports the differing member as unsafe', async () => {
    const other = { status: 0, says: '', message: Buffer.from('100818ffffffffffffffffff01', 'hex') };
    const { unsafe } = await fakeCluster({ hash: (node) => (node === 'b' ? other : sevenOf) }).driver.look([
      'a',
      'b',
    ]);
    const because = 'the data differs at revision 5: a 00000007, b 00000008';
    expect(unsafe).toEqual([
      { node: 'a', setting: 'data', value: '00000007', because },
      { node: 'b', setting: 'data', value: '00000008', because },
    ]);
  });

  it('never treats two unreadable hashes as equal', async () => {
    const refused = { status: 7, says: 'permission denied', message: new Uint8Array() };
    const { members, unsafe } = await fakeCluster({ hash: () => refused }).driver.look(['a', 'b']);
    const digests = members.map(({ answer }) => (answer.kind === 'answered' ? answer.digest : ''));
    expect(new Set(digests).size).toBe(2);
    expect(unsafe).toEqual([]);
  });

  it('finds a learner, a member that never started, and an alarm, each once', async () => {
    const listed = [{ ID: '3', name: 'c', isLearner: true }, { ID: '255' }];
    // etcd 3.7 separates the fields of an alarm with one or two spaces, depending on the build.
    const errors = ['memberID:2  alarm:NOSPACE '];
    const { unsafe } = await fakeCluster({ listed, status: () => ({ errors }) }).driver.look(['a', 'b']);
    expect(unsafe.map(({ node, setting, value }) => `${node} ${setting} ${value}`)).toEqual([
      'c learner true',
      'ff member never started',
      'b alarm NOSPACE',
    ]);
  });

  it('hashes the data again only if that is cheap, or a member was unreachable', async () => {
    let now = 1_000;
    let hashes = 0;
    const hash = (): typeof sevenOf => {
      hashes += 1;
      // Each of the two members takes 500 ms of simulated time to hash its data, so hashing both takes one second.
      now += 500;
      return sevenOf;
    };
    const { driver } = fakeCluster({ hash, now: () => now });
    for (let observation = 0; observation < 5; observation += 1) {
      await driver.look(['a', 'b']);
      now += 1_000;
    }
    expect(hashes).toBe(2);
    await driver.look(['a']);
    expect(hashes).toBe(3);
    now += 60_000;
    await driver.look(['a']);
    expect(hashes).toBe(4);
  });
});

const sevenOf = { status: 0, says: '', message: Buffer.from('100718ffffffffffffffffff01', 'hex') };
