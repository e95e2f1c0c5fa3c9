import { expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import { keepArchivingOff } from './restored-members.js';

test('the archiving override is removed only if the image does not set archive_mode', async () => {
  await using cluster = await Cluster.start();
  const leader = await cluster.leader();
  const overridesWith = async (parameters: object) => {
    const content = JSON.stringify({ postgresql: { parameters } });
    await leader.started.copyContentToContainer([{ content, target: '/run/postgres/patroni.json' }]);
    await keepArchivingOff({
      nodes: [leader.spec.node],
      query: (_, text) => leader.query(text),
      changeSettings: (_, settings) => leader.client.changeSettings(settings),
      readState: () => Promise.reject(new Error('unexpected')),
      deleteState: () => Promise.reject(new Error('unexpected')),
    });
    return leader.query(
      `select setting from pg_file_settings where name = 'archive_mode' and sourcefile ~ 'auto[.]conf$'`,
    );
  };
  await leader.query('ALTER SYSTEM SET archive_mode = off');
  expect(await overridesWith({ archive_mode: 'on' })).toEqual([{ setting: 'off' }]);
  expect(await overridesWith({})).toEqual([]);
});
