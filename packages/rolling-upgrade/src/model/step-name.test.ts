import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { stepNames } from './step-name.js';

test('docs/concepts.md defines every step, and no other', async () => {
  const page = await readFile(new URL('../../../../docs/concepts.md', import.meta.url), 'utf8');
  const section = page.split(/^#+ /m).find((one) => one.startsWith('Steps\n')) ?? '';
  const defined = [...section.matchAll(/^\| `([a-z-]+)`/gm)].map(([, step]) => step);
  expect(defined.toSorted()).toEqual(stepNames.toSorted());
});
