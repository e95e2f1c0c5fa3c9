import { once } from 'node:events';
import { pollUntil } from '@moult/member-fixture';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { call, ReplicaSet } from '../test-support/replica-set.js';
import { finalization } from './finalization.js';

// Each test continues with the replica set as the previous one left it.
describe('from 7.0 to 8.0, with real servers', () => {
  let set: ReplicaSet;
  let first: string;
  let last: string;
  beforeAll(async () => {
    set = await ReplicaSet.create('7.0.34');
    [first, last] = (await set.roles()).secondaries;
    await set.driver.saveSnapshot('plan', first, call());
  });
  afterAll(() => set[Symbol.asyncDispose]());

  const wayBack = async () => {
    const { facts } = await set.look();
    return set.driver.rules.wayBack({ from: '8.0.23', to: '7.0.34', spread: 'upgraded', facts });
  };

  it('keeps a member’s identity and data, and can roll back before finalization', async () => {
    const { member } = (await set.answer(first)) ?? {};
    expect(finalization.pending(await set.look())).toBeNull();
    await set.replace(first, '8.0.23');
    expect(await set.answer(first)).toMatchObject({ version: '8.0.23', member, sentinel: 'readable' });
    expect(await wayBack()).toMatchObject({
      kind: 'allowed',
      caution: expect.stringContaining('not support') as string,
    });
    await set.replace(first, '7.0.34');
    expect(await set.answer(first)).toMatchObject({ version: '7.0.34', member, sentinel: 'readable' });
  });

  it('does not finalize while a member runs the old version or is down', async () => {
    const { primary } = await set.roles();
    await set.replace(first, '8.0.23');
    await pollUntil('the step-down', async () =>
      (await set.driver.transferLeadership(primary, first, call())).kind === 'done' ? true : null,
    );
    await set.replace(primary, '8.0.23');
    const because = `${last} runs 7.0.34, not 8.0`;
    expect(await finalization.apply(set.connection, '8.0', call())).toEqual({ kind: 'refused', because });
    await set.stop(last);
    expect((await finalization.apply(set.connection, '8.0', call())).kind).not.toBe('done');
    expect((await set.look()).facts).toEqual({ featureCompatibilityVersion: '7.0' });
  });

  it('a finalization that fails halfway is not reported as refused, and rules out a rollback', async () => {
    await set.replace(last, '8.0.23');
    const { primary } = await set.roles();
    await set.run(primary, { configureFailPoint: 'failUpgrading', mode: { times: 1 } });
    expect((await finalization.apply(set.connection, '8.0', call())).kind).toBe('unknown');
    expect((await wayBack()).kind).toBe('refused');
  });

  it('refuses the next series until it is finalized, and a rollback afterwards', async () => {
    const next = async () =>
      set.driver.rules.versionPath('8.0.23', '8.3.7', [], (await set.look()).facts).kind;
    expect(finalization.pending(await set.look())).toMatchObject({ target: '8.0' });
    expect(await next()).toBe('refused');
    for (const _time of ['first', 'second'])
      expect(await finalization.apply(set.connection, '8.0', call())).toMatchObject({ kind: 'done' });
    await expect.poll(async () => finalization.pending(await set.look())).toBeNull();
    expect(await next()).toBe('allowed');
    expect((await wayBack()).kind).toBe('refused');
    // Show why Moult refuses the rollback: once the feature compatibility version is raised, the old mongod exits with code 62.
    await set.stop(last);
    expect(await once(await set.start(last, '7.0.34'), 'exit')).toEqual([62, null]);
  });
});
