import { loadavg } from 'node:os';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AdvisedCluster, findNext } from '../own-cluster/advised-cluster.js';
import { builtMoult, TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, locateShipped } from './described-cluster.js';
import { type RefusingProxy, startRefusingProxy } from './refusing-proxy.js';

const timeout = 900_000;
const version = '4.1.0';

/** The limits of a repair that follows only the printed advice. `status` is not counted among its commands. */
const [repairMs, mostCommands] = [300_000, 4];

/** The description's `timeout`, plus 15 s. */
const statusMs = 45_000;

let team: TeamFolder;
let cluster: DescribedCluster;
let advised: AdvisedCluster;
let proxy: RefusingProxy;

beforeAll(async () => {
  proxy = await startRefusingProxy();
  team = await TeamFolder.withCheckout();
  cluster = await DescribedCluster.define(team, { name: 'kafka', path: locateShipped('kafka'), version });
  team.variables = { ...team.variables, ...proxy.variables };
  advised = new AdvisedCluster(cluster.service, cluster.lab, team);
  return () => cluster[Symbol.asyncDispose]();
}, timeout);
beforeAll(async () => {
  await cluster.build();
  await advised.paste('apply dev --yes');
  await administer('TopicCommand --create --topic orders --partitions 3');
  await cluster.lab.root(
    'kafka-1',
    `runuser -u kafka -- /usr/local/bin/kafka-tool ProducerPerformance --topic orders --num-records 100 --record-size 100 \
  --throughput -1 --producer.config /run/moult-service/config/client.properties 2>/dev/null`,
  );
}, timeout);
afterAll(async () => {
  proxy.close();
  await team[Symbol.asyncDispose]();
});

function administer(words: string): Promise<string> {
  return cluster.lab.root('kafka-3', `runuser -u kafka -- /usr/local/bin/kafka-admin ${words} 2>/dev/null`);
}

function report(what: string, began: number): number {
  const tookMs = performance.now() - began;
  const [load = 0] = loadavg();
  process.stdout.write(
    `measured: ${what} took ${(tookMs / 1_000).toFixed(1)} s, at a load of ${load.toFixed(0)}\n`,
  );
  return tookMs;
}

/** Runs a printed command, whatever its exit code is, and returns its output. */
async function runPrinted(next: string): Promise<string> {
  const words = next.replace(/--because .*/, '--because test').split(' ');
  const confirmation = ['apply', 'replace', 'rollback'].includes(words[0] ?? '') ? ['--yes'] : [];
  const began = performance.now();
  const { said } = await team.run(process.execPath, builtMoult, ...words, ...confirmation);
  process.stdout.write(`moult ${next}\n${said}\n`);
  report(next, began);
  return said;
}

/** Runs `status` and then each printed `next:`, until `status` advises nothing. Expects a whole cluster in time, and returns all output. */
async function followAdvice(what: string): Promise<string> {
  const began = performance.now();
  const printed: string[] = [];
  let [next, commands] = ['status dev', 0];
  for (;;) {
    const isStatus = next.startsWith('status');
    commands += Number(!isStatus);
    expect(commands, printed.join('\n')).toBeLessThanOrEqual(mostCommands);
    expect(performance.now() - began).toBeLessThan(repairMs);
    const said = await runPrinted(next);
    printed.push(said);
    if (isStatus && findNext(said) === '') break;
    next = findNext(said) || 'status dev';
  }
  expect(report(`${what}, with ${String(commands)} commands,`, began)).toBeLessThan(repairMs);
  expect(printed.at(-1)).toContain('3 of 3 members are healthy');
  expect(await cluster.lab.instances()).toHaveLength(3);
  expect(await administer('TopicCommand --describe --under-replicated-partitions')).not.toContain(
    'Partition',
  );
  const offsets = (await administer('GetOffsetShell --topic orders')).match(/\d+$/gm) ?? [];
  expect(offsets.reduce((sum, offset) => sum + Number(offset), 0)).toBe(100);
  return printed.join('\n');
}

// These tests share one cluster, and each leaves it healthy.
test('a broker that crash-loops after a change by hand is replaced', { timeout }, async () => {
  // With this setting, Kafka runs for some seconds, and joins the controllers before it fails.
  await cluster.lab.root(
    'kafka-1',
    `echo '{ "metric.reporters": "no.Such" }' >/usr/lib/moult/settings.json && systemctl restart kafka`,
  );
  const { said } = await advised.awaitCause(['kafka-1'], 'bad-setting', /Class no.Such cannot be found/);
  const output = await followAdvice('the repair of a crash loop');
  expect(`${said}\n${output}`).not.toMatch(/\/proc\/|\bINFO\b/);
});

test(
  'the survivor of two terminated instances has no quorum, and both are replaced',
  { timeout },
  async () => {
    await Promise.all(['kafka-1', 'kafka-2'].map((node) => cluster.terminate(node)));
    const began = performance.now();
    const { said, nodes } = await advised.readStatus();
    expect(report('status without a quorum', began)).toBeLessThan(statusMs);
    expect(nodes[2]?.problems).toMatchObject([{ kind: 'no-quorum' }]);
    expect(said).not.toContain('on this machine');
    expect(await followAdvice('the repair of two nodes')).not.toContain('memberMs');
  },
);
