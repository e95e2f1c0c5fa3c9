// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { etcdLoadScript } from './backup.js';

const [hourMs, start] = [3_600_000, Date.parse('2027-01-02')];

/** Runs the script with a fake etcdutl, and returns the revision after the restore. */
function restoreRevision(revision: number, ageMs: number, nowMs: number): number {
  const volume = mkdtempSync(join(tmpdir(), 'moult-load-'));
  onTestFinished(() => rmSync(volume, { recursive: true }));
  const tool = `#!/bin/sh
case "$*" in
  *--help) echo --bump-revision ;;
  'snapshot status'*) echo '{"hash":7,"revision":${String(revision)},"totalKey":3,"totalSize":20480}' ;;
  *) mkdir ${volume}/etcd.restored; echo "$*" ;;
esac`;
  writeFileSync(join(volume, 'etcdutl'), tool, { mode: 0o755 });
  const cluster = { nodes: [{ name: 'a', serviceAddress: '127.0.0.1' }] } as never;
  const script = etcdLoadScript({ cluster, node: 'a', restore: 'r', ageMs, nowMs, volume, source: 'db' });
  const local = `chown() { :; }; mv() { :; }\n${script.replaceAll('/usr/local/bin', volume)}`;
  const said = execFileSync('sh', ['-euc', local], { encoding: 'utf8' });
  return revision + Number(/--bump-revision (\d+) --mark-compacted/.exec(said)?.[1]);
}

test('a fresh copy of a member that was far behind does not lower the revision', () => {
  const afterAYear = 5 + 365 * 24 * hourMs * 100;
  expect(restoreRevision(5, 60_000, start)).toBeGreaterThan(afterAYear);
});

test('the revision rises with each restore, whichever source it loads', () => {
  const first = restoreRevision(5, 100 * hourMs, start);
  const second = restoreRevision(first, hourMs, start + hourMs);
  const third = restoreRevision(9, 3 * hourMs, start + 2 * hourMs);
  expect([second - first, third - second]).toEqual([100 * hourMs, 100 * hourMs]);
});

test('a revision that is ahead of the clock is raised by its age', () => {
  expect(restoreRevision(1e15, hourMs, start)).toBe(1e15 + 100 * hourMs);
});
