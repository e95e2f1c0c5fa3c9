import { pollUntil } from '@moult/member-fixture';
import { expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';

test('a standby that restarts while the primary is idle has received all that it has replayed', async () => {
  await using cluster = await Cluster.start();
  const [standby] = await cluster.followers();
  const [settings] = (await standby.query('show data_directory')) as [{ data_directory: string }];
  const restart = `/usr/lib/postgresql/*/bin/pg_ctl restart -w -m fast -D ${settings.data_directory} -l /dev/null`;
  expect(await standby.started.exec(['sh', '-c', restart], { user: 'postgres' })).toMatchObject({
    exitCode: 0,
  });
  const { position, receiver } = await pollUntil('the standby streams', async () => {
    const status = await standby.client.status().catch(() => null);
    return status?.receiver?.status === 'streaming' ? status : null;
  });
  expect(receiver?.received).toBeGreaterThanOrEqual(position);
});
