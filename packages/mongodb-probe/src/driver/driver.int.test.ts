import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil, FaultyRoutes } from '@moult/member-fixture';
import { driverConformance, type Subject } from '@moult/rolling-upgrade/conformance';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { memberOf } from '../client/connect.js';
import { ReplicaSet } from '../test-support/replica-set.js';
import { mongodbDriver } from './driver.js';

describe('the driver conforms, with three members of 8.0:', () => {
  let set: ReplicaSet;
  let subject: Subject;
  beforeAll(async () => {
    set = await ReplicaSet.create('8.0.23');
    const ways = new FaultyRoutes();
    const { nodes, connection } = set;
    const connect = (node: string) => Promise.resolve(memberOf(connection, ways.endOf(node)));
    subject = {
      driver: mongodbDriver({ rules: set.driver.rules, nodes, connect, now: Date.now }),
      nodes,
      stop: (node) => set.stop(node),
      start: async (node) => {
        await set.start(node, '8.0.23');
        await set.settled();
      },
      freeze: (node) => {
        set.signal(node, 'SIGSTOP');
        return Promise.resolve();
      },
      thaw: async (node) => {
        set.signal(node, 'SIGCONT');
        await set.settled();
      },
      misroute: (node, to) => {
        ways.misroute(node, to);
        return Promise.resolve();
      },
      // Makes a member lag by `entries` log positions of 50 ms each, by stopping it from applying the oplog. A configured delay would
      // not count as lag. The shared driver tests accept half the requested lag.
      holdBack: async (node, entries) => {
        await set.run(node, {
          configureFailPoint: 'rsSyncApplyStop',
          mode: entries === 0 ? 'off' : 'alwaysOn',
        });
        if (entries === 0) {
          await set.settled();
          return;
        }
        await sleep(entries * 25);
        const { primary } = await set.roles();
        await pollUntil('the lag', async () => {
          const [ahead, behind] = await Promise.all([set.answer(primary), set.answer(node)]);
          return ahead && behind && Number(ahead.appliedIndex) - Number(behind.appliedIndex) > entries * 0.6
            ? true
            : null;
        });
      },
      wait: (ms) => sleep(ms),
      now: Date.now,
      // Wait longer than one heartbeat interval, because the secondaries learn of a new primary from heartbeats.
      settleMs: 3_000,
    };
  });
  afterAll(() => set[Symbol.asyncDispose]());

  for (const row of driverConformance) {
    it(row.name, async () => expect(await row.check(subject)).toEqual([]));
  }
});
