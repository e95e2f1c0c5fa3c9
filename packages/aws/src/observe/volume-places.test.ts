import { expect, test } from 'vitest';
import { VolumePlaces } from './volume-places.js';

const attached = (id: string, instance: string) =>
  ({ id, attachment: { kind: 'attached', instance } }) as const;

test('volumes are refreshed in rotation, least recently observed first', () => {
  const places = new VolumePlaces(['a', 'b', 'c', 'd']);
  places.note(['a', 'b'], [attached('a', 'i-1')], 1);
  expect(places.longestUnseen(3, ['c'])).toEqual(['d', 'a', 'b']);
  expect(places.longestUnseen(0, [])).toEqual([]);
  expect([places.instanceWith('a'), places.instanceWith('b'), places.seenAt('c')]).toEqual([
    'i-1',
    null,
    -Infinity,
  ]);
});

test('an older observation does not overwrite a newer one', () => {
  const places = new VolumePlaces(['a']);
  places.note(['a'], [attached('a', 'i-2')], 2);
  places.note(['a'], [attached('a', 'i-1')], 1);
  expect(places.instanceWith('a')).toBe('i-2');
});
