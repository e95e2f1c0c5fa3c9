// @module-tag programs
import { etcd } from '@moult/etcd-probe/service';
import { expect, test, vi } from 'vitest';
import { moultBuild } from '../../definition/moult-build.js';
import {
  type ImageChange,
  type VerifiedUpgrade,
  writeVerifiedUpgrade,
} from '../../definition/verified-upgrade.js';
import { commandHints } from '../../messages/command-hints.js';
import { folderWith, resolved } from '../../testing/definitions.js';
import { applyChange, type Change } from './plan-and-apply.js';

const staging: ImageChange = {
  service: 'etcd',
  from: { image: 'ami-1', serviceVersion: '3.4.23' },
  to: { image: 'ami-2', serviceVersion: '3.5.16' },
};

function writeRecord(home: string, changes: Partial<VerifiedUpgrade> = {}): Promise<string> {
  const origin = {
    adopted: '1/eu-west-1/staging',
    run: 'r',
    cloud: 'aws',
    passed: '2027-01-02T03:04:05Z',
  } as const;
  return writeVerifiedUpgrade(home, { version: 2, ...staging, ...origin, moult: moultBuild(), ...changes });
}

/** Applies the change of an adopted cluster that requires a rehearsal. Resolves to whether it began. */
async function applyToProduction(
  home: string,
  planned: ImageChange | null,
  rehearsal?: string,
): Promise<boolean> {
  const apply = vi.fn(() => Promise.resolve());
  const hints = commandHints('moult', 'apply', 'bin');
  const change: Change = {
    cluster: { environment: 'prod', hints, home, requireRehearsal: true, service: etcd },
    say: () => undefined,
    basis: { cluster: 'prod', definition: '', image: 'ami-2', state: null, instances: [] },
    isResume: false,
    upgrade: { from: null, to: resolved(), adopted: '1/eu-west-1/prod' },
    plan: () => Promise.resolve({ hasChanges: true, document: {} }),
    findImageChange: () => planned,
    readBackupNeed: () => Promise.resolve({ isIrreversible: false, whyNoBackup: 'it is adopted' }),
    apply,
    finish: () => Promise.resolve(),
  };
  await applyChange(change, { rehearsal, confirm: () => Promise.resolve(true) });
  return apply.mock.calls.length === 1;
}

const refused = { reasons: ['not-rehearsed'] };

test("another cluster's verified upgrade counts as the rehearsal, from its default path or as a file", async () => {
  const home = folderWith();
  await expect(applyToProduction(home, staging)).rejects.toMatchObject(refused);
  const file = await writeRecord(home);
  expect([
    await applyToProduction(home, staging),
    await applyToProduction(folderWith(), staging, file),
  ]).toEqual([true, true]);
});

test.each<Partial<VerifiedUpgrade>>([
  { from: { ...staging.from, image: 'ami-0' } },
  { from: { ...staging.from, serviceVersion: '3.4.0' } },
  { to: { ...staging.to, image: 'ami-3' } },
  { to: { ...staging.to, serviceVersion: '3.5.0' } },
  { service: 'consul' },
  { moult: 'another build' },
  { descriptionDigest: 'another description' },
])('a verified upgrade with %j does not count', async (changes) => {
  const home = folderWith();
  await expect(applyToProduction(home, staging, await writeRecord(home, changes))).rejects.toMatchObject(
    refused,
  );
});

test('no verified upgrade counts for nodes that start from several images', async () => {
  const home = folderWith();
  await expect(applyToProduction(home, null, await writeRecord(home))).rejects.toMatchObject(refused);
});
