// @module-tag programs
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shellViolations } from '../shell-rules/index.js';
import { watchVolume } from './testing/watched-volume.js';

const select = (actions: readonly string[], pattern: RegExp): readonly string[] =>
  actions.filter((action) => pattern.test(action));
const fencing = /block|kill/;
const due = 'echo due';

test.each(['watch-volume', 'fence.sh', 'test-fence.sh'])('%s follows the rules for shell scripts', (name) => {
  expect(shellViolations(join(import.meta.dirname, '../cluster/volume', name))).toEqual([]);
});

test('a stall is published from ten seconds on, and until the write finishes', () => {
  expect(watchVolume(30, { 2: 'freeze', 16: 'thaw' })).toEqual(['12 stalled 10', '14 stalled 12']);
});

test('a volume that keeps writing other data is busy, not stalled', () => {
  expect(watchVolume(60, { 2: 'freeze; rate=2048' }, due)).toEqual([]);
});

test('a leader is cut off and killed after 30 s, and not for a shorter freeze', () => {
  expect(select(watchVolume(40, { 2: 'freeze' }, due), fencing)).toEqual(['32 block', '32 kill']);
  const twice = { 2: 'freeze', 28: 'thaw', 30: 'freeze', 56: 'thaw' };
  expect(select(watchVolume(60, twice, due), fencing)).toEqual([]);
});

test.each(['echo follower', 'echo blocked the others are down', 'echo due; false'])(
  'only the consent of the hook raises the fence: %s',
  (hook) => {
    expect(select(watchVolume(40, { 2: 'freeze' }, hook), fencing)).toEqual([]);
  },
);

test('a write that finishes during the decision prevents the fence', () => {
  const hook = '[ $seconds -lt 32 ] || thaw; echo due';
  expect(select(watchVolume(40, { 2: 'freeze' }, hook), fencing)).toEqual([]);
});

test('the fence stays until the old processes have ended', () => {
  const actions = watchVolume(60, { 2: 'freeze', 40: 'thaw', 50: 'end_service' }, due);
  expect(select(actions, /unblock/)).toEqual(['50 unblock']);
});

test('the fence stays until the volume works', () => {
  const actions = watchVolume(60, { 2: 'freeze', 40: 'end_service', 50: 'thaw' }, due);
  expect(select(actions, /unblock/)).toEqual(['50 unblock']);
});

test('only a volume whose last five writes were quick is signalled as working', () => {
  const actions = watchVolume(40, { 12: 'freeze', 20: 'thaw', 32: ': >failing' }, due);
  expect(actions).toEqual(['10 signal', '12 signal', '28 signal', '30 signal', '32 signal']);
});

test('a member that was fenced is not signalled as working for ten minutes', () => {
  const actions = watchVolume(640, { 2: 'freeze', 40: 'thaw; end_service' }, due);
  expect(select(actions, /unblock|signal/)).toEqual(['40 unblock', '640 signal']);
}, 60_000);
