import { expect, test } from 'vitest';
import { implyPlugins } from '../settings/implied-plugins.js';
import { parseSettings } from '../settings/wanted-settings.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';
import { createClusterValues } from '../test-support/slots.js';

const call = { token: 't', notAfter: 60_000 };
const usual = 'pgoutput, test_decoding';
const declaring = (plugin: string) => ({ slots: { feed: { type: 'logical', database: 'shop', plugin } } });
const storing = (value: string) => ({ postgresql: { parameters: { output_plugin_libraries: value } } });

/** A cluster with this dynamic configuration, whose members have these values of the parameter. A release without it has none. */
function createCluster(settings: Record<string, unknown>, allowed: Record<string, string> = {}) {
  return fakeCluster({
    settings,
    facts: (name) => {
      const facts = factsOf(name);
      return { ...facts, settings, database: { ...facts.database, outputPlugins: allowed[name] } };
    },
  });
}

test.each([
  ['a release without the parameter', declaring('wal2json'), {}, `${usual}, wal2json`],
  ['a stored list', { ...declaring('wal2json'), ...storing('pgoutput') }, {}, 'pgoutput, wal2json'],
  ['a list from a file', declaring('my-plugin'), { 'pg-1': 'decoderbufs' }, 'decoderbufs, "my-plugin"'],
])('before a member stops, the declared plugin is added to %s', async (_, settings, allowed, value) => {
  const cluster = createCluster(settings, allowed);
  expect(await cluster.driver.saveSnapshot('plan', 'pg-2', call)).toMatchObject({ kind: 'done' });
  expect(cluster.settings()).toMatchObject(storing(value));
});

test.each([{}, declaring('pgoutput'), { ...declaring('wal2json'), ...storing('"wal2json"') }])(
  'the configuration %j needs no further plugin',
  async (settings) => {
    const cluster = createCluster({ ...settings, primary_start_timeout: 3 });
    await cluster.driver.saveSnapshot('plan', 'pg-2', call);
    expect(cluster.changes).toEqual([expect.stringMatching(/^write /)]);
  },
);

test('no switchover goes to a member that would reject a consumer of the primary', async () => {
  const cluster = createCluster(declaring('wal2json'), { 'pg-2': usual });
  expect(await cluster.driver.transferLeadership('pg-1', 'pg-2', call)).toEqual({
    kind: 'again',
    because: expect.stringContaining('on pg-2 lacks wal2json') as string,
  });
  expect(cluster.changes).toEqual([]);
});

test('a primary that rejects a consumer is reported, and may hand over', async () => {
  const cluster = createCluster(declaring('wal2json'), { 'pg-1': usual, 'pg-2': usual });
  const { cautions } = await cluster.driver.look(['pg-1', 'pg-2', 'pg-3']);
  expect(cautions).toContainEqual(expect.stringContaining('output_plugin_libraries lacks wal2json'));
  await cluster.driver.transferLeadership('pg-1', 'pg-2', { ...call, notAfter: 1_200 });
  expect(cluster.changes).toEqual(['switchover pg-1 pg-2']);
});

test.each([
  [usual, {}, `${usual}, wal2json`],
  [usual, { output_plugin_libraries: 'decoderbufs' }, 'decoderbufs, wal2json'],
  [`${usual}, wal2json`, {}, undefined],
  [undefined, {}, undefined],
])('on members that allow %s, a definition with %j and a slot wants %s', (allowed, given, wanted) => {
  const cluster = createClusterValues(() => ({
    values: allowed === undefined ? {} : { output_plugin_libraries: allowed },
  }));
  const settings = parseSettings({
    ...given,
    logicalSlots: { feed: { database: 'shop', plugin: 'wal2json' } },
  });
  expect(implyPlugins(cluster, settings).parameters['output_plugin_libraries']).toBe(wanted);
});
