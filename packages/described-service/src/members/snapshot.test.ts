// @module-tag programs
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readKeyLocation } from '@moult/member-probe/internal';
import type { Call } from '@moult/rolling-upgrade/internal';
import { expect, onTestFinished, test } from 'vitest';
import { rulesOf } from '../rules.js';
import { describedService } from '../service.js';
import { described, LedgerCluster, nodes } from '../test-support/ledger.js';

const location = { region: 'eu-central-1', bucket: 'state', prefix: 'moult/_adopted/ledger/' };

test.each([
  ['Moult', 'gzip'],
  ['a command', ['gzip', '-t', '{file}']],
])('a snapshot that %s inspects is stored encrypted, and leaves no other file', async (_, inspect) => {
  await using cluster = new LedgerCluster();
  const snapshots = mkdtempSync(join(tmpdir(), 'described-'));
  onTestFinished(() => rmSync(snapshots, { recursive: true }));
  const loaded = described({ snapshot: { get: '/snapshot', inspect } });
  const driver = describedService(loaded).driver({
    connection: await cluster.connect(),
    rules: rulesOf(loaded),
    snapshots,
    snapshotKey: () => Promise.resolve({ location, secret: Buffer.alloc(32) }),
  });
  const outcome = await driver.saveSnapshot('plan-1', nodes[1], { notAfter: Date.now() + 60_000 } as Call);
  expect(outcome).toMatchObject({ result: { inspected: 'yes' } });
  const name = `plan-1-${nodes[1]}.snap`;
  expect(readdirSync(snapshots)).toEqual([name]);
  expect(await readKeyLocation(join(snapshots, name))).toEqual(location);
});
