import { etcd } from '@moult/etcd-probe/service';
import { expectReason, phrases, scripts } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { applicationWith, type Issued } from './testing/application.js';
import { openLaboratory } from './testing/open-laboratory.js';

const { v3 } = scripts.etcd;

/** Test values that are large enough for the backup to be stored in more than one part. */
const values = new Map(Array.from({ length: 20 }, (_, at) => [`kept/${String(at)}`, 'v'.repeat(500_000)]));
const later = new Map([['later', 'value']]);

test('a killed restore brings a destroyed etcd cluster back, with its keys and logins', async () => {
  await using lab = await openLaboratory(['v3']);
  const run = async (...args: string[]): Promise<string> => {
    const { code, said, data } = await lab.type([v3, ...args]);
    process.stdout.write(`$ ${args.join(' ')}\n${said}\n`);
    expect(code, said).toBe(0);
    return data;
  };
  const issue = async () =>
    applicationWith(lab, JSON.parse(await run('access', 'issue', 'shop', '--json')) as Issued);
  const withMembers = async <Value>(work: (all: ReturnType<typeof clusterValues>) => Promise<Value>) => {
    await using opened = await lab.openForObservation();
    return await work(clusterValues(etcd, opened.reach));
  };
  await run('create');
  await issue();
  await withMembers((members) => members.write(values));
  await run('backup');
  await run('destroy', '--delete-data', '--yes');
  expect(JSON.parse(await run('backup', 'list', '--json'))).toHaveLength(1);

  const killed = await lab.type([v3, 'restore', '--yes'], { killedAt: new RegExp(phrases.memberLoaded) });
  expect(killed.code, killed.said).toBeNull();
  expectReason(await lab.type([v3, 'create']), 'restore-unfinished');
  await run('restore', '--yes');
  expect(await withMembers((members) => members.missing(values))).toEqual([]);
  expect(JSON.parse(await run('status', '--json'))).toMatchObject({ cluster: { warnings: [] } });
  const shop = await issue();
  expect(await shop.put('shop/a')).toBe('written');
  expect(await shop.put('other/a')).toContain('permission denied');

  // After a restore into a cluster that still exists, an application's issued credentials remain valid.
  await withMembers((members) => members.write(later));
  await run('restore', '--yes');
  expect(await withMembers((members) => members.missing(later))).toHaveLength(3);
  expect(await shop.put('shop/b')).toBe('written');
  await run('plan');

  await run('destroy', '--delete-data', '--yes');
  const copied = await lab.type([v3, 'restore', '--from', 'dev', '--yes'], { environment: 'copy' });
  expect(copied.code, copied.said).toBe(0);
  await using copy = await lab.openForObservation('copy');
  expect(await clusterValues(etcd, copy.reach).missing(values)).toEqual([]);
}, 1_800_000);
