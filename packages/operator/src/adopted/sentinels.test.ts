import { expect, test } from 'vitest';
import { sentinelsOf } from './sentinels.js';

test('an upgrade has written a key for each of its nodes', () => {
  const moves = ['kv-1', 'kv-2'].map((node) => ({ node })) as unknown as Parameters<
    typeof sentinelsOf
  >[0][number]['moves'];
  expect(sentinelsOf([{ hash: 'abc', moves }])).toEqual([
    'moult/sentinel/abc/kv-1',
    'moult/sentinel/abc/kv-2',
  ]);
});
