// @module-tag programs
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

test('an image without settings serves metrics on all addresses', () => {
  const { parameters } = images.image(request('3.5.30', {}));
  expect(parameters?.['SETTINGS']).toBe('{"listen-metrics-urls":"http://0.0.0.0:2381"}');
});

test("the user's feature gates are added to the corruption check", () => {
  expect(
    merge({ 'feature-gates': 'InitialCorruptCheck=true' }, { 'feature-gates': 'CompactHashCheck=true' }),
  ).toEqual({
    'feature-gates': 'InitialCorruptCheck=true,CompactHashCheck=true',
  });
  expect(merge({ a: 1, b: 1 }, { b: 2 })).toEqual({ a: 1, b: 2 });
});

test('from 3.6, the older key of the corruption check becomes its feature gate', () => {
  const [gate, key] = [{ 'feature-gates': 'InitialCorruptCheck=true' }, 'experimental-initial-corrupt-check'];
  expect(merge(gate, { [key]: true })).toEqual(gate);
  expect(merge(gate, { [key]: false })).toEqual({ 'feature-gates': 'InitialCorruptCheck=false' });
  expect(merge({}, { [key]: true })).toEqual({ [key]: true });
  expect(images.problems(request('3.7.4', { 'feature-gates': ['A=true'] }))).toHaveLength(1);
});

test.each([
  [{ 'feature-gates': 'A=true, InitialCorruptCheck = False' }, 1],
  [{ 'feature-gates': 'A=false' }, 0],
  [{ 'auto-compaction-retention': '0' }, 1],
  [{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1h' }, 1],
  [{ 'experimental-initial-corrupt-check': false }, 1],
  [{ 'experimental-initial-corrupt-check': true }, 0],
  [{ 'auto-compaction-mode': 'revision' }, 1],
  [{ 'auto-compaction-mode': 'revision', 'auto-compaction-retention': '1000' }, 0],
])('the settings %j give %i warnings', (settings, count) => {
  expect(images.warnings?.(request('3.5.36', settings))).toHaveLength(count);
});
