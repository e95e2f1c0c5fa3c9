import { dataPath } from '@moult/aws/internal';
import {
  askPostgres,
  reinitializeCluster,
  imageStore,
  Laboratory,
  findPostgresPrimary,
  postgresSettings,
  scripts,
} from '@moult/laboratory';
import { postgres } from '@moult/postgres-probe/service';
import { secondsText } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { measureDowntime } from './write-downtime.js';

const env = { MOULT_SETTINGS: postgresSettings, MOULT_DATA_VOLUME_GIB: '6' };

/** The sizes of the table, in multiples of 100 MiB. */
const sizes = (process.env['MOULT_SIZES'] ?? '1,10').split(',').map(Number);

/** Adds 100 MiB. */
const addRows = 'insert into ballast select repeat(md5(random()::text), 30) from generate_series(1, 102400)';
const checksum = 'select count(*), sum(hashtext(value)) from ballast';

test('PostgreSQL is converted from 15 to 17, at one and ten times the size', async () => {
  await using lab = await Laboratory.open(postgres, 5, ['images/postgres/v3'], { imageStore });
  const made = await lab.type([scripts.postgres.v3, 'create'], { env });
  expect(made.code, made.said).toBe(0);
  const nodes = (await lab.describe()).nodes.map(({ name }) => name);
  for (const size of sizes) {
    await reinitializeCluster(lab, 15);
    const primary = await findPostgresPrimary(lab);
    await askPostgres(lab, primary, 'create table ballast (value text)');
    for (let batch = 0; batch < size; batch += 1) await askPostgres(lab, primary, addRows);
    const expected = await askPostgres(lab, primary, checksum);
    // The local cloud flushes and copies a volume within CreateSnapshot, which times out while the host's disk is busy.
    for (const node of [primary, ...nodes]) {
      await askPostgres(lab, node, 'checkpoint');
      await lab.root(node, `sync -f ${dataPath}`);
    }
    const downMs = await measureDowntime(lab, async () => {
      const end = await lab.type([scripts.postgres.v3, 'upgrade'], { env });
      expect(end.code, end.said).toBe(0);
    });
    process.stdout.write(`${String(size * 100)} MiB: writes paused for ${secondsText(downMs)}\n`);
    for (const node of nodes) {
      expect(await askPostgres(lab, node, 'show server_version'), node).toContain('17.');
      expect(await askPostgres(lab, node, checksum), node).toBe(expected);
    }
  }
}, 2_400_000);
