import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { images } from '../cluster/index.js';

const request = (version: string, settings: Record<string, unknown>) =>
  ({ version, settings, architecture: 'x86_64' }) as const;

function merge(generated: object, settings: object): unknown {
  const folder = mkdtempSync(join(tmpdir(), 'settings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'config.json'), JSON.stringify(generated));
  writeFileSync(join(folder, 'settings.json'), JSON.stringify(settings));
  const script = readFileSync(join(import.meta.dirname, '../cluster/apply-settings'), 'utf8');
  execFileSync('sh', ['-c', script.replaceAll(/\/run\/etcd|\/usr\/lib\/moult/g, folder)]);
  return JSON.parse(readFileSync(join(folder, 'config.json'), 'utf8'));
}

test("the user's feature gates are added to the corruption check", () => {
  expect(
    merge({ 'feature-gates': 'InitialCorruptCheck=true' }, { 'feature-gates': 'CompactHashCheck=true' }),
  ).toEqual({
    'feature-gates': 'InitialCorruptCheck=true,CompactHashCheck=true',
  });
  expect(merge({ a: 1, b: 1 }, { b: 2 })).toEqual({ a: 1, b: 2 });
});

test('from 3.6, settings that collide with the corruption check are refused', () => {
  const count = (version: string, settings: Record<string, unknown>): number =>
    images.problems(request(version, settings)).length;
  const older = { 'experimental-initial-corrupt-check': true };
  expect([count('3.5.36', older), count('3.6.17', older)]).toEqual([0, 1]);
  const gates = ['InitialCorruptCheck=true', 'A=true, InitialCorruptCheck = False', ['A=true']];
  expect(gates.map((value) => count('3.7.4', { 'feature-gates': value }))).toEqual([0, 1, 1]);
});

test.each([
  [{ 'experimental-initial-corrupt-check': false }, 1],
  [{ 'experimental-initial-corrupt-check': true }, 0],
  [{ 'auto-compaction-mode': 'revision' }, 1],
  [{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1000' }, 0],
])('the settings %j give %i warnings', (settings, count) => {
  expect(images.warnings?.(request('3.5.36', settings))).toHaveLength(count);
});
