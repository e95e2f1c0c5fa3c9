import { resolve } from 'node:path';
import { dataPath } from '@moult/aws/internal';
import { imageStore, Laboratory, phrases } from '@moult/laboratory';
import { secondsText } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { loadService } from '../own-cluster/load-service.js';
import { defineSmallCluster } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { measureDowntime } from './write-downtime.js';

/** Another built checkout, whose `restore` is measured too. */
const against = process.env['MOULT_AGAINST'];

/** The speed that users report for a volume that loads lazily: https://github.com/github-aws-runners/terraform-aws-github-runner/issues/5163 */
const lazyLoadMiBps = 5;

/** The sizes of the table, ascending, in multiples of 32 MiB. */
const sizes = (process.env['MOULT_SIZES'] ?? '1,10').split(',').map(Number);

const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];

/** Adds 32 MiB. */
const addRows = `create table if not exists ballast (value text);
insert into ballast select repeat(md5(random()::text), 30) from generate_series(1, 32768)`;
const checksum = 'select count(*), sum(hashtext(value)) from ballast';

const query = (lab: Laboratory, node: string, text: string): Promise<string> =>
  lab.root(node, `cd /; sudo -u postgres psql -h /run/postgres -Atc "${text}"`);

async function findPrimary(lab: Laboratory): Promise<string> {
  for (const node of nodes) if ((await query(lab, node, 'select pg_is_in_recovery()')) === 'f') return node;
  throw new Error('no member is the primary');
}

/** Changes the data, restores the backup, and verifies every member. Returns the command's output. */
async function measureRestore(
  lab: Laboratory,
  team: TeamFolder,
  label: string,
  expected: string,
): Promise<string> {
  await query(lab, await findPrimary(lab), "insert into ballast values ('after the backup')");
  const volumes = await lab.volumes();
  const began = performance.now();
  let said = '';
  const downMs = await measureDowntime(lab, async () => (said = await team.moult('restore dev --yes')));
  process.stdout.write(
    `${said}\n${label}: down ${secondsText(downMs)} of ${secondsText(performance.now() - began)}\n`,
  );
  for (const node of nodes) {
    expect(await query(lab, node, checksum), node).toBe(expected);
    expect(await lab.root(node, `ls ${dataPath}`), node).not.toContain('restore');
  }
  expect(await lab.volumes()).toEqual(volumes);
  return said;
}

test('PostgreSQL is restored from slowly loading snapshots, at one and ten times the size', async () => {
  const service = await loadService('postgres');
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(service, 3, [], {
    imageStore,
    lazyLoadMiBps,
    strict: against === undefined,
  });
  // The other checkout creates the cluster and its backups, because only the newer program is sure to read the other's records.
  const other =
    against === undefined ? team : team.withProgram([resolve(against, 'packages/cli/dist/embedded-main.js')]);
  await defineSmallCluster(other, lab, service.name);
  team.variables = other.variables;
  await team.edit('"sizeGiB":2', '"sizeGiB":3');
  await other.moult('apply dev --yes');
  let batches = 0;
  for (const size of sizes) {
    const primary = await findPrimary(lab);
    for (; batches < size; batches += 1) await query(lab, primary, addRows);
    const expected = await query(lab, primary, checksum);
    // The local cloud flushes and copies a volume within CreateSnapshot, which times out while the host's disk is busy.
    for (const node of [primary, ...nodes]) {
      await query(lab, node, 'checkpoint');
      await lab.root(node, `sync -f ${dataPath}`);
    }
    await other.moult('backup dev');
    const label = `${String(size)} times, ${await lab.root(primary, `du -sm ${dataPath}/postgres | cut -f 1`)} MiB`;
    const said = await measureRestore(lab, team, `${label}, this checkout`, expected);
    expect(said).toContain(phrases.backupStaged);
    if (other !== team) await measureRestore(lab, other, `${label}, other checkout`, expected);
  }
}, 2_400_000);
