import { readFile, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { formatAdmissionTable } from '../testing/admission-page.js';

const page = new URL('../../../../docs/reference/operations.md', import.meta.url);
const generated = /(?<=<!-- admission:begin -->)[^]*(?=<!-- admission:end -->)/;

/** Removes the padding that the formatter adds. */
const normalize = (text = '') => text.replaceAll(/ +/g, ' ').replaceAll(/-{3,}/g, '---').trim();

test('docs/reference/operations.md has the generated admission table', async () => {
  const text = await readFile(page, 'utf8');
  if (process.env['UPDATE_REFERENCE'] === '1')
    return writeFile(page, text.replace(generated, `\n\n${formatAdmissionTable()}\n\n`));
  const again = 'regenerate it: UPDATE_REFERENCE=1 npx nx test operator --skip-nx-cache, then npm run format';
  expect(normalize(generated.exec(text)?.[0]), again).toBe(normalize(formatAdmissionTable()));
});
