import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expectReasons } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import {
  expectPauseMeasured,
  healthyVersions,
  type Moult,
  moultWith,
  onceUp,
  say,
} from './described/described-cluster.js';
import { administer, DocumentClient } from './opensearch/document-client.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';

const timeoutMs = 2_400_000;
const allocation = 'cluster.routing.allocation.enable';

let owner: OwnersCluster;
let moult: Moult;
let application: OwnersTraffic;
let addresses: readonly string[];

/** Sends an administrator's request to the dedicated manager. */
const call = (method: string, path: string, body?: unknown) =>
  administer(addresses[2] ?? '', method, path, body);

const readSettings = () => call('GET', '/_cluster/settings?flat_settings');
const waitForGreen = () =>
  call('GET', '/_cluster/health?wait_for_status=green&wait_for_nodes=4&timeout=100s');

function upgradeLine(settings: object = {}): string {
  const all = JSON.stringify({ bakeMs: 10_000, canaryBakeMs: 10_000, ...settings });
  return `cluster upgrade own --image ${owner.images.v2} --service-version 3.5.0 --settings ${all}`;
}

/** The index without replicas stays through all runs. */
const accepting = ['--accept-downtime', 'unreplicated'];

beforeAll(async () => {
  owner = await OwnersCluster.make('opensearch', say);
  moult = moultWith(owner, {});
  addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  await onceUp('four nodes', waitForGreen, 300_000);
  await call('PUT', '/orders', { settings: { number_of_shards: 3, refresh_interval: -1 } });
  await waitForGreen();
  application = new OwnersTraffic(new DocumentClient(), addresses);
  await moult('adopt own --tag Role=opensearch --reached-at private --terraform ignores-ami --yes');
}, timeoutMs);

afterAll(async () => {
  try {
    await application[Symbol.asyncDispose]();
  } finally {
    await owner[Symbol.asyncDispose]();
  }
}, timeoutMs);

test(
  'an index without replicas is refused before any node is stopped, unless its downtime is accepted',
  async () => {
    const readProcesses = () => call('GET', '/_nodes/jvm?filter_path=nodes.*.jvm.start_time_in_millis');
    const before = [await readProcesses(), await readSettings()];
    await call('PUT', '/unreplicated', {
      settings: { number_of_replicas: 0, 'routing.allocation.require._name': 'opensearch-d' },
    });

    const refused = await moult(upgradeLine(), 4);
    expectReasons(refused, ['downtime-not-accepted']);
    expect(refused.said).toContain('--accept-downtime unreplicated');
    expect([await readProcesses(), await readSettings()]).toEqual(before);

    const planned = await moult(
      `${upgradeLine().replace('upgrade', 'plan')} --accept-downtime unreplicated`,
      2,
    );
    expect(planned.said).toContain('Downtime is accepted for unreplicated');
  },
  timeoutMs,
);

test.each([
  ['before-stop', 'all'],
  ['take-down', null],
])(
  'a run that is killed after %s and then aborted leaves shard allocation at %s',
  async (step, value) => {
    await call('PUT', '/_cluster/settings', { transient: { [allocation]: value } });
    const before = await readSettings();
    const killed = await owner.moult(
      [...upgradeLine({ leaseMs: 30_000, callMs: 15_000 }).split(' '), ...accepting],
      (line, stop) => {
        say(line);
        if (new RegExp(` ${step} +✓`).test(line)) stop('SIGKILL');
      },
    );
    expect(killed.code, killed.said).toBeUndefined();
    expect(await readSettings()).toMatchObject({ transient: { [allocation]: 'primaries' } });

    expectReasons(await moult('cluster abort own --because killed', 3), ['aborted']);
    expect(await readSettings()).toEqual(before);
    await waitForGreen();
    expect(await healthyVersions(moult)).toEqual(Array(4).fill('2.19.1'));
  },
  timeoutMs,
);

test(
  '2.19 is upgraded to 3.5 in the order of the roles, and no acknowledged write is lost',
  async () => {
    const [settings, writes] = [await readSettings(), application.writes];
    const [elected] = z
      .array(z.object({ ip: z.string() }))
      .parse(await call('GET', '/_cat/cluster_manager?format=json'));
    let created: Promise<unknown> | undefined;
    let health: Promise<unknown> | undefined;
    const ended = await owner.moult([...upgradeLine().split(' '), ...accepting], (line) => {
      say(line);
      // Some primaries of this index are on the only new node, so their replicas must wait for a second one.
      if (/ after-start +✓/.test(line))
        created ??= call('PUT', '/logs', { settings: { number_of_shards: 3 } });
      if (/ prove +✓/.test(line)) health ??= call('GET', '/_cluster/health');
    });
    expect(ended.code, ended.said).toBe(0);
    expect([await created, await health]).toMatchObject([{ acknowledged: true }, { status: 'yellow' }]);
    const order = [...ended.said.matchAll(/ip-(\S+) +take-down +✓/g)].map(([, node]) =>
      node?.replaceAll('-', '.'),
    );
    expect([order.length, order[0], order[3]]).toEqual([4, addresses[3], elected?.ip]);

    expect(await call('GET', '/_cluster/health')).toMatchObject({ status: 'green' });
    expect(await readSettings()).toEqual(settings);
    expect(await healthyVersions(moult)).toEqual(Array(4).fill('3.5.0'));
    expect(application.writes).toBeGreaterThan(writes + 100);
    expect(await application.lost()).toEqual([]);
    say(`${String(application.writes)} acknowledged writes, none lost`);

    expectPauseMeasured(ended);
    const [, report = ''] = /^report: (\S+)/m.exec(ended.said) ?? [];
    expect(await readFile(resolve(owner.workingFolder, report), 'utf8')).toContain(
      'Longest gap in test writes',
    );
    expectReasons(await moult('cluster rollback own', 4), ['no-way-back']);
  },
  timeoutMs,
);
