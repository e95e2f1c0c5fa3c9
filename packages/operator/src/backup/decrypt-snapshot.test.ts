import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { newClients } from '@moult/aws';
import { snapshotFolder } from '@moult/member-probe/internal';
import { requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { listRecords } from '../state/records.js';
import { openRun } from '../provisioned/rollout/open-run.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { emptyObservation } from '../rollout/members.js';
import { BackupAccount } from '../testing/backup-account.js';
import { saveLocalSnapshots, withFullHash } from '../testing/local-snapshots.js';
import { recordedSession } from '../testing/recorded-session.js';
import { stubAccount } from '../testing/stub-account.js';
import { description } from '../testing/test-session.js';
import { readSnapshotFile } from './backup-content.js';
import { decryptSnapshot } from './decrypt-snapshot.js';

const content = 'the data '.repeat(20_000);

/** Saves a snapshot with the key that a run gives its driver. Returns its path. */
async function saveInRun(session: ClusterSession): Promise<string> {
  const { service } = session.release;
  using driver = vi.spyOn(service, 'driver');
  await using _ = await openRun(session, {
    description,
    rules: service.rules(emptyObservation, '1.8.7'),
    run: 'a',
  });
  const { snapshots = '', snapshotKey } = driver.mock.lastCall?.[0] ?? {};
  const name = withFullHash('a1-consul-1');
  await snapshotFolder(snapshots, '.snap', snapshotKey).keep(name, (sink) =>
    sink.write(Buffer.from(content)),
  );
  return join(snapshots, `${name}.snap`);
}

function damageFirstPart(path: string): void {
  writeFileSync(path, readFileSync(path).fill(0, 1_000, 1_010));
}

test("a run's snapshot is encrypted, and one command decrypts it after the cluster is gone", async () => {
  const { session, store } = recordedSession();
  const file = await saveInRun(session);
  expect(readFileSync(file).includes('the data')).toBe(false);
  for (const event of ['onDestroy', 'onRelease'] as const)
    for (const name of listRecords(event, 'deleted')) store.objects.delete(`moult/prod/consul/${name}`);
  const out = join(session.folder, 'plain');
  const invocation = stubAccount(session.folder, store);
  await decryptSnapshot(invocation, { file, out });
  expect([readFileSync(out, 'utf8') === content, statSync(out).mode & 0o777]).toEqual([true, 0o600]);
  expect(vi.mocked(newClients).mock.lastCall?.[0]?.region).toBe(description.region);

  await expect(decryptSnapshot(invocation, { file, out })).rejects.toThrow('a new file cannot be created');
  await expect(decryptSnapshot(invocation, { file: out, out: file })).rejects.toThrow('is not encrypted');
  await expect(decryptSnapshot(invocation, { file: `${out}-2`, out })).rejects.toThrow('cannot be read');
  damageFirstPart(file);
  await expect(decryptSnapshot(invocation, { file, out: `${out}-2` })).rejects.toThrow('is damaged');
  expect(existsSync(`${out}-2`)).toBe(false);
});

test('a later run keeps the key', async () => {
  const { session, store } = recordedSession();
  const readKey = (): string | undefined => store.objects.get('moult/prod/consul/snapshot-key.json');
  await saveInRun(session);
  const first = readKey();
  await saveInRun(session);
  expect([typeof first, readKey()]).toEqual(['string', first]);
});

test.each(['whole', 'streamed'])(
  'a restore decrypts a copy, and refuses a damaged one first: %s',
  async (how) => {
    const { session } = new BackupAccount({ method: 'snapshot' });
    if (how === 'streamed')
      Object.assign(requireCapability(session.release.service, 'backup'), { download: vi.fn<() => void>() });
    const path = await saveInRun(session);
    const { snapshot, stream } = await readSnapshotFile(session, path);
    expect(String(stream === undefined ? snapshot : await buffer(stream())) === content).toBe(true);
    expect(stream !== undefined).toBe(how === 'streamed');
    damageFirstPart(path);
    await expect(readSnapshotFile(session, path)).rejects.toThrow('is damaged');
  },
);

test('status names the unencrypted snapshots, with the command that deletes them', async () => {
  const { session } = new BackupAccount();
  await saveInRun(session);
  saveLocalSnapshots(session.folder, ['b2-consul-1.snap'], new Date(0));
  const said: string[] = [];
  await (await readProvisioned({ ...session, say: (line) => void said.push(line) })).describe();
  expect(said.find((line) => line.includes('unencrypted'))?.split(': rm ')[1]).toBe(
    join(session.folder, 'snapshots', withFullHash('b2-consul-1.snap')),
  );
});
