import { FaultyRoutes } from '@moult/member-fixture';
import { driverConformance, type Subject } from '@moult/rolling-upgrade/conformance';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { postgresDriver } from './driver.js';
import { postgresRules } from './rules.js';

// The manifest makes this file run alone. Beside other clusters, one start of PostgreSQL can outlast Patroni's leader lock of 20 s.
describe('the postgres driver conforms, with a real cluster of 15.18 and Patroni 4:', () => {
  let cluster: Cluster;
  let subject: Subject;
  beforeAll(async () => {
    cluster = await Cluster.start();
    const nodes = cluster.members.map(({ spec }) => spec.node);
    const ways = new FaultyRoutes();
    const driver = postgresDriver({
      rules: postgresRules,
      nodes,
      connect: (node) => Promise.resolve(cluster.member(ways.endOf(node)).client),
      now: Date.now,
    });
    subject = {
      driver,
      nodes,
      stop: (node) => cluster.member(node).stop(),
      start: async (node) => {
        await cluster.member(node).startAgain();
        await cluster.settled(2);
      },
      freeze: (node) => cluster.member(node).pause(),
      thaw: async (node) => {
        await cluster.member(node).unpause();
        await cluster.settled(2);
      },
      misroute: (node, to) => {
        ways.misroute(node, to);
        return Promise.resolve();
      },
      holdBack: async (node, entries) => {
        await cluster.member(node).replay(entries === 0 ? 'goes-on' : 'stops');
        if (entries > 0) await (await cluster.leader()).fillLog(entries * 8_192);
      },
      wait: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
      now: Date.now,
      // Under strict synchronous replication a switchover takes some seconds.
      settleMs: 8_000,
      // The cluster is already healthy then, and must still be so after Patroni's next cycle.
      recoveryMs: 2_000,
    };
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  for (const row of driverConformance) {
    it(row.name, async () => expect(await row.check(subject)).toEqual([]));
  }
});
