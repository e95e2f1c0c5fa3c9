import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** The expected result of each part of the compatibility test program, as recorded with the released packages. */
const results = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../testdata/released/b7c8857/results.json'), 'utf8'),
) as Readonly<Record<string, object>>;
const folder = join(import.meta.dirname, 'b7c8857/program');

/** Runs each part of a program that was written against the released packages. `tsc` separately checks that it still compiles. */
test.each(readdirSync(folder))(
  'a program written for b7c8857 gives the same results: %s',
  async (file) => {
    const part = (await import(join(folder, file))) as { results: () => unknown };
    const now: unknown = JSON.parse(JSON.stringify(await part.results()));
    expect(now).toMatchObject(results[file.replace('.ts', '')] ?? { released: file });
  },
  300_000,
);
