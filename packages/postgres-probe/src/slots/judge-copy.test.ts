import { expect, test } from 'vitest';
import { createSuccession, feed, type SuccessionChanges } from '../test-support/slots.js';
import { judgeCopy } from './judge-copy.js';

const judge = (changes: SuccessionChanges, slot = feed) => judgeCopy(slot, createSuccession(changes));
const newestWal = { wal: ['000000020000000100000000'] };

test('a copy with its WAL, its snapshot and protected catalog rows is usable, also if it repeats changes', () => {
  expect(judge({})).toEqual({ kind: 'usable' });
  expect(judge({ copy: { confirmed: 0xff_00_00_60 } })).toEqual({ kind: 'usable' });
});

test('a missing, different or invalid copy is not usable', () => {
  expect(judge({ standby: { slots: [] } }).kind).toBe('waiting');
  expect(judge({ copy: { plugin: 'wal2json' } }).kind).toBe('waiting');
  expect(judge({ copy: { isInvalid: true } }).kind).toBe('broken');
});

test('a rebuilt member must first fetch the WAL from before its base backup', () => {
  expect(judge({ standby: newestWal })).toMatchObject({ kind: 'fetching', missingFiles: 1 });
  expect(judge({ standby: { wal: [] } })).toMatchObject({ kind: 'fetching', missingFiles: 2 });
  expect(judge({ standby: { ...newestWal, fetchesFiles: false } }).kind).toBe('waiting');
  expect(judge({ standby: newestWal, primary: newestWal }).kind).toBe('broken');
});

test('a copy needs the snapshot at its restart position, unless the primary decodes from there without one', () => {
  const later = { snapshots: ['0-FF0000A0.snap'] };
  expect(judge({ standby: later }).kind).toBe('fetching');
  expect(judge({ standby: later, primary: later }).kind).toBe('usable');
  expect(judge({ standby: later, primary: later }, { ...feed, restart: 0xff_00_00_a0 }).kind).toBe('behind');
});

test('the primary must protect the catalog rows of the copy', () => {
  expect(judge({ protectedXmin: null }).kind).toBe('waiting');
  expect(judge({ protectedXmin: 701 }).kind).toBe('waiting');
  expect(judge({ protectedXmin: 700 }).kind).toBe('usable');
});

test('a copy must not need older catalog rows than the original, also across a wraparound', () => {
  expect(judge({ copy: { catalogXmin: 699 } }).kind).toBe('behind');
  const wrapping = { copy: { catalogXmin: 2 ** 32 - 5 }, protectedXmin: 2 ** 32 - 9 };
  expect(judge(wrapping).kind).toBe('behind');
  expect(judge({ protectedXmin: 2 ** 32 - 9 }, { ...feed, catalogXmin: 2 ** 32 - 5 }).kind).toBe('usable');
});
