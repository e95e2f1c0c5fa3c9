import { randomBytes } from 'node:crypto';
import { pollUntil } from '@moult/member-fixture';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { memberOf } from '../client/connect.js';
import { readFacts } from './observer.js';
import { call, ReplicaSet } from '../test-support/replica-set.js';

const version = '8.0.23';

describe('with three real members', () => {
  let set: ReplicaSet;
  beforeAll(async () => {
    set = await ReplicaSet.create(version);
  });
  afterEach(() => set.settled());
  afterAll(() => set[Symbol.asyncDispose]());

  const unsafe = async () => (await set.look()).unsafe.map(({ node, setting }) => `${node} ${setting}`);

  it('an index build is unsafe, but does not block the repair of a member that is down', async () => {
    const { primary, secondaries } = await set.roles();
    await set.run(primary, { insert: 'items', documents: [{ a: 1 }] }, 'shop');
    await set.run(primary, { configureFailPoint: 'hangAfterStartingIndexBuildUnlocked', mode: 'alwaysOn' });
    const built = set.run(
      primary,
      { createIndexes: 'items', indexes: [{ key: { a: 1 }, name: 'a' }] },
      'shop',
    );
    await expect.poll(unsafe).toEqual([`${primary} index build`]);
    await set.stop(secondaries[0]);
    await set.run(primary, { configureFailPoint: 'hangAfterStartingIndexBuildUnlocked', mode: 'off' });
    expect((await readFacts(memberOf(set.connection, primary))).indexBuilds).toEqual(['shop.items']);
    expect(await unsafe()).toEqual([]);
    await set.start(secondaries[0], version);
    await built;
  });

  it('the chosen member becomes primary in one election, every time', async () => {
    for (const pick of [0, 1, 1, 0] as const) {
      const { primary, secondaries } = await set.roles();
      const term = (await set.answer(primary))?.term ?? 0;
      const outcome = await set.driver.transferLeadership(primary, secondaries[pick], call());
      expect(outcome).toMatchObject({ kind: 'done' });
      expect(await set.answer(secondaries[pick])).toMatchObject({
        leader: secondaries[pick],
        term: term + 1,
      });
      await set.settled();
    }
  });

  it('a member that starts with an empty data directory gets the same data, but a new identity', async () => {
    const [node] = (await set.roles()).secondaries;
    await set.driver.saveSnapshot('plan', node, call());
    const before = await set.answer(node);
    await set.stop(node);
    await set.eraseData(node);
    await set.replace(node, version);
    const after = await set.answer(node);
    expect(after).toMatchObject({ healthy: true, sentinel: 'readable' });
    expect(after?.member).not.toBe(before?.member);
  });

  it('unequal priorities are a caution, and a member with priority 0 is not chosen', async () => {
    const { primary, secondaries } = await set.roles();
    const [node] = secondaries;
    await set.reconfigure(node, { priority: 0.5 });
    expect((await set.look()).cautions).toEqual([expect.stringContaining(`${node}: 0.5`)]);
    await set.reconfigure(node, { priority: 0, hidden: true });
    await expect.poll(() => set.answer(node)).toMatchObject({ healthy: true, mayLead: false });
    expect(await set.look()).toMatchObject({ cautions: [], unsafe: [] });
    expect((await set.driver.transferLeadership(primary, node, call())).kind).toBe('refused');
    await set.reconfigure(node, { priority: 1, hidden: false });
  });

  it('delayed and non-voting members are unsafe', async () => {
    const [node] = (await set.roles()).secondaries;
    await set.reconfigure(node, { priority: 0, secondaryDelaySecs: 60 });
    expect(await unsafe()).toEqual([`${node} secondaryDelaySecs`]);
    await set.reconfigure(node, { secondaryDelaySecs: 0, votes: 0 });
    expect(await unsafe()).toEqual([`${node} votes`]);
    await set.reconfigure(node, { votes: 1 });
    await set.reconfigure(node, { priority: 1 });
  });

  it('a member under fsyncLock is not healthy, although it says SECONDARY', async () => {
    const [node] = (await set.roles()).secondaries;
    await set.run(node, { fsync: 1, lock: true });
    const answer = await set.answer(node);
    await set.run(node, { fsyncUnlock: 1 });
    expect(answer).toMatchObject({ healthy: false });
  });

  it('heavy writes shorten the oplog window, and a minimum retention restores it', async () => {
    const { primary } = await set.roles();
    const windowMinutes = async () => ((await set.look()).catchUp?.windowMs ?? 0) / 60_000;
    expect(await windowMinutes()).toBeGreaterThan(60);
    // Write large documents to shorten the oplog window. The oplog holds 990 MB, so at this rate it lasts five times as long as the replica
    // set has existed.
    const documents = [{ text: randomBytes(4_000_000).toString('hex') }];
    for (let written = 0; written < 25; written += 1)
      await set.run(primary, { insert: 'large', documents, writeConcern: { w: 3 } }, 'shop');
    const { oplog } = await readFacts(memberOf(set.connection, primary));
    expect(await windowMinutes()).toBeLessThan((6 * oplog.spanMs) / 60_000);
    for (const node of set.nodes) await set.run(node, { replSetResizeOplog: 1, minRetentionHours: 24 });
    expect(await windowMinutes()).toBe(24 * 60);
  });
});

it('an arbiter is unsafe, and so is a member of a sharded cluster', async () => {
  await using set = await ReplicaSet.create('7.0.34');
  const { primary, secondaries } = await set.roles();
  const [arbiter, shard] = secondaries;
  await set.run(primary, { setDefaultRWConcern: 1, defaultWriteConcern: { w: 'majority' } });
  const { config } = (await set.run(primary, { replSetGetConfig: 1 })) as {
    config: { version: number; members: { host: string }[] };
  };
  const host = `${set.address(arbiter)}:27017`;
  const members = config.members.filter((one) => one.host !== host);
  await set.run(primary, { replSetReconfig: { ...config, version: config.version + 1, members } });
  const withArbiter = [...members, { _id: 9, host, arbiterOnly: true }];
  await set.run(primary, {
    replSetReconfig: { ...config, version: config.version + 2, members: withArbiter },
  });
  await set.stop(shard);
  await set.start(shard, '7.0.34', ['--shardsvr', '--port', '27017']);
  const unsafe = await pollUntil('two findings', async () => {
    const seen = await set.look();
    return seen.unsafe.length === 2 ? seen.unsafe : null;
  });
  expect(unsafe).toMatchObject([{ setting: 'arbiterOnly' }, { node: shard, value: 'shardsvr' }]);
});
