import { expect, test } from 'vitest';
import { describeByIds } from './by-ids.js';

test('ids beyond the filter limit are split into several calls, and an empty list makes none', async () => {
  const asked: number[] = [];
  const ask = ([filter]: readonly { readonly Values?: string[] | undefined }[]) => {
    const { Values = [] } = filter ?? {};
    asked.push(Values.length);
    return Promise.resolve(Values);
  };
  const ids = Array.from({ length: 401 }, (_, at) => `vol-${at}`);
  expect(await describeByIds('volume-id', ids, ask)).toEqual(ids);
  expect(await describeByIds('volume-id', [], ask)).toEqual([]);
  expect(asked).toEqual([200, 200, 1]);
});
