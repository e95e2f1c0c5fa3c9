// @module-tag programs
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AdoptedWorkload } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { verifiedUpgradePath } from '../definition/verified-upgrade.js';
import * as reports from '../rollout/report/write-report.js';
import { processClock } from '../rollout/traffic/clock.js';
import { FakeClock } from '../rollout/traffic/fake-clock.js';
import { FakeStore } from '../rollout/traffic/fake-store.js';
import { WriteVerification } from '../rollout/verify-writes/write-verification.js';
import { AdoptedOperator } from '../testing/advice-net/adopted-operator.js';
import { folderWith } from '../testing/definitions.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { callDefined } from '../testing/simulated-callers.js';
import { execute } from './execute.js';
import { restartCommand } from './restart/index.js';

const verified = { verifyWrites: true, writes: true };
const kept = 'moult/verify-writes/kept-007';
const usersKeys = ['moult/verify-writes/mine', 'shop/1'];

/** A simulated adopted cluster with a key-value store. The clients' time passes whenever a run observes the members. */
async function createCluster(hasCompareAndSet = true) {
  const operator = await AdoptedOperator.create();
  const { scenario, world } = operator;
  const { account, opened } = world.session;
  vi.mocked(reports.writeReport).mockRestore();
  const clock = new FakeClock(scenario.world.time.now);
  vi.spyOn(processClock, 'now').mockImplementation(() => clock.now());
  vi.spyOn(processClock, 'after').mockImplementation((ms, run) => clock.after(ms, run));
  const createHands = scenario.hands.bind(scenario);
  vi.spyOn(scenario, 'hands').mockImplementation((faults) => {
    const hands = createHands(faults);
    const { driver } = hands.ports;
    const look = driver.look.bind(driver);
    driver.look = (...query) => clock.pass(50).then(() => look(...query));
    return hands;
  });
  const store = new FakeStore({
    now: () => clock.now(),
    after: (_, run) => {
      queueMicrotask(run);
      return () => undefined;
    },
  });
  for (const key of usersKeys) store.values.set(key, { value: 'own', version: 1 });
  const workload: AdoptedWorkload = { hasCompareAndSet, target: (node) => store.member(node) };
  const home = folderWith();
  Object.assign(account, { folder: join(home, '_adopted') });
  Object.assign(opened, { workload: () => Promise.resolve(workload) });
  const records = join(home, 'rehearsals');
  return {
    operator,
    store,
    home,
    listKeys: () => [...store.values.keys()],
    listRecords: () =>
      existsSync(records) ? readdirSync(records).filter((file) => file.endsWith('.json')) : [],
    /** Calls `act` whenever the run has proved a node. */
    afterProof: (act: () => unknown) => {
      operator.onStep = (step) => {
        if (step === 'prove') act();
      };
    },
  };
}

test('a verified upgrade passes, writes a record of both images and versions, and leaves only the users’ keys', async () => {
  const { operator, home, listKeys } = await createCluster();
  const { exitCode, said } = await operator.run('upgrade', verified);
  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/0 of [\d,]+ acknowledged writes lost[^]*\nPASSED$/);
  expect(listKeys()).toEqual(usersKeys);
  const change = {
    service: operator.scenario.rules.traits.name,
    from: { image: operator.scenario.release('1').image.id, serviceVersion: '1' },
    to: { image: 'ami-2', serviceVersion: '2' },
  };
  expect(JSON.parse(readFileSync(verifiedUpgradePath(home, change), 'utf8'))).toMatchObject(change);
});

test('a lost write fails the command, and removes the record of an earlier pass', async () => {
  const { operator, store, afterProof, listKeys, listRecords } = await createCluster();
  await operator.run('upgrade', verified);
  await operator.run('rollback');
  expect(listRecords()).toHaveLength(1);
  afterProof(() => store.values.delete(kept));
  const { exitCode, reasons, said } = await operator.run('upgrade', verified);
  expect([exitCode, reasons], said).toEqual([1, ['verification-failed']]);
  expect(said).toContain(kept);
  expect([listKeys(), listRecords()]).toEqual([usersKeys, []]);
});

test('a verified restart passes without compare-and-set, and writes no record', async () => {
  const { operator, store, listRecords } = await createCluster(false);
  const { exitCode, said } = await operator.run('restart', { ...verified, run: 'true', serviceVersion: '1' });
  expect([exitCode, listRecords()], said).toEqual([0, []]);
  expect(store.asked.filter((request) => request.includes(' cas '))).toEqual([]);
});

test('a member that cannot be read at the end prevents a pass', async () => {
  const { operator, store, afterProof, listRecords } = await createCluster();
  afterProof(() => store.moods.set('kv-2', 'refusing'));
  expect((await operator.run('upgrade', verified)).reasons).toEqual(['verification-undecided']);
  expect(listRecords()).toEqual([]);
});

test('an interrupted run deletes its keys, and has no verdict and no record once it is resumed', async () => {
  const { operator, afterProof, listKeys, listRecords } = await createCluster();
  afterProof(() => operator.interrupt());
  expect((await operator.run('upgrade', verified)).exitCode).toBe(130);
  expect(listKeys()).toEqual(usersKeys);
  afterProof(() => undefined);
  const { reasons, said } = await operator.run('upgrade', verified);
  expect(reasons, said).toEqual(['verification-undecided']);
  expect(said).toContain('an earlier command began the run');
  expect([listKeys(), listRecords()]).toEqual([usersKeys, []]);
});

test('the keys of a killed command are deleted by a resume without the option', async () => {
  const { operator, store, afterProof, listKeys } = await createCluster();
  let left = new Map(store.values);
  afterProof(() => {
    left = new Map(store.values);
    operator.interrupt();
  });
  await operator.run('upgrade', verified);
  for (const [key, held] of left) store.values.set(key, held);
  expect(listKeys()).toContain(kept);
  afterProof(() => undefined);
  expect([(await operator.run('upgrade')).exitCode, listKeys()]).toEqual([0, usersKeys]);
});

test('leftover values do not count against the next verification', async () => {
  const { operator, store } = await createCluster();
  for (let number = 10; number < 50; number += 1)
    store.values.set(`moult/verify-writes/0${String(number)}`, { value: 'left over', version: 1 });
  expect(await operator.run('restart', verified)).toMatchObject({ exitCode: 0 });
});

test('a run without the option sends no request', async () => {
  const { operator, store } = await createCluster();
  expect([(await operator.run('upgrade')).exitCode, store.asked]).toEqual([0, []]);
});

test('a command that another has overtaken leaves the keys to that one', async () => {
  const { operator, listKeys } = await createCluster();
  const { connection, workload } = operator.world.session.opened;
  const cluster = { isRequested: true, connection, loadWorkload: workload, recordVerdict: vi.fn() };
  const verification = new WriteVerification(cluster as never, { isResumed: false, say: vi.fn() } as never);
  await verification.begin();
  await verification.finish({ kind: 'overtaken' } as never);
  expect(listKeys()).toContain(kept);
});

test('members that reject the keys refuse the command before its plan', async () => {
  const { operator, store } = await createCluster();
  for (const node of ['kv-1', 'kv-2', 'kv-3']) store.moods.set(node, 'refusing');
  const { exitCode, reasons, said } = await operator.run('upgrade', verified);
  expect([exitCode, reasons]).toEqual([4, ['test-write-refused']]);
  expect(said).toMatch(/^--verify-writes must write/);
});

test('a service without clients, a created cluster and --no-writes refuse the option', async () => {
  const operator = await AdoptedOperator.create();
  expect(await operator.run('upgrade', verified)).toMatchObject({ exitCode: 4, reasons: ['not-supported'] });
  expect((await operator.run('upgrade', { ...verified, writes: false })).reasons).toEqual(['invalid-input']);
  await expect(execute(restartCommand, verified, callDefined(new SimulatedOperator()))).rejects.toMatchObject(
    {
      exitCode: 4,
      reasons: ['not-supported'],
    },
  );
});
