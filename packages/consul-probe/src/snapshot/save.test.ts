import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fakeAgent } from '../test-support/fake-agent.js';
import { saveSnapshot } from './save.js';
import { snapshotFolder } from './store.js';

/** A snapshot recorded from a real cluster. Its last Raft index is 29. */
const recorded = await readFile(join(import.meta.dirname, '../../testdata/snapshots/consul-1.8.7.snap.gz'));

describe('saving a snapshot', () => {
  let parent: string;
  let folder: string;
  beforeEach(async () => {
    parent = await mkdtemp(join(tmpdir(), 'consul-save-'));
    folder = join(parent, 'snapshots');
  });
  afterEach(() => rm(parent, { recursive: true, force: true }));

  it('makes it readable only by its owner, and reuses a good one', async () => {
    const agent = fakeAgent(() => ({ bytes: recorded }));
    const store = snapshotFolder(folder);
    const saved = await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 29 });
    expect(saved).toMatchObject({ kind: 'good', index: 29 });
    expect(await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 29 })).toEqual(saved);
    expect(agent.requests).toHaveLength(1);
    expect((await stat(folder)).mode & 0o777).toBe(0o700);
    expect((await stat(join(folder, 'roll.snap'))).mode & 0o777).toBe(0o600);
    expect(await readFile(join(folder, 'roll.snap'))).toEqual(recorded);
  });

  it('takes a new one if the stored one is too old, and refuses that if it is too old as well', async () => {
    const agent = fakeAgent(() => ({ bytes: recorded }));
    const store = snapshotFolder(folder);
    await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 29 });
    const verdict = await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 30 });
    expect(verdict).toEqual({
      kind: 'bad',
      because: 'it is stale: it ends at index 29, but 30 was written before it was taken',
    });
    expect(agent.requests).toHaveLength(2);
    expect(await readdir(folder)).toEqual([]);
  });

  it('takes a new one if the stored one is damaged', async () => {
    const agent = fakeAgent(() => ({ bytes: recorded }));
    const store = snapshotFolder(folder);
    await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 29 });
    await writeFile(join(folder, 'roll.snap'), recorded.subarray(0, 1000));
    expect(await saveSnapshot(agent.client(), store, { name: 'roll', atLeast: 29 })).toMatchObject({
      index: 29,
    });
    expect(agent.requests).toHaveLength(2);
  });

  it('keeps nothing of a damaged download', async () => {
    const agent = fakeAgent(() => ({ bytes: recorded.subarray(0, 2000) }));
    const verdict = await saveSnapshot(agent.client(), snapshotFolder(folder), { name: 'roll', atLeast: 1 });
    expect(verdict.kind).toBe('bad');
    expect(await readdir(folder)).toEqual([]);
  });

  it('leaves nothing behind when the cluster refuses', async () => {
    const agent = fakeAgent(() => ({ status: 500, text: 'No cluster leader' }));
    const saved = saveSnapshot(agent.client(), snapshotFolder(folder), { name: 'roll', atLeast: 1 });
    await expect(saved).rejects.toMatchObject({ status: 500 });
    expect(await readdir(folder)).toEqual([]);
  });

  it('refuses a name that points outside the folder', async () => {
    const agent = fakeAgent(() => ({ bytes: recorded }));
    const wanted = { name: '../elsewhere', atLeast: 1 };
    await expect(saveSnapshot(agent.client(), snapshotFolder(folder), wanted)).rejects.toThrow(
      '"../elsewhere" cannot be the name of a snapshot',
    );
  });
});
