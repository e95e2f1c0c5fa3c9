import { expect, test } from 'vitest';
import { rewriteImportMeta, bundleHeader } from './own-places.js';

test('a bundled module finds the files that were beside its source', () => {
  const text = "const one = join(import.meta.dirname, '../x');\nconst two = new URL('y', import.meta.url);\n";
  expect(rewriteImportMeta(text, 'infra/v2/src/identity.ts')).toBe(
    'const one = join(moultPath("infra/v2/src"), \'../x\');\n' +
      'const two = new URL(\'y\', moultUrl("infra/v2/src/identity.ts"));\n',
  );
  expect(bundleHeader('../../')).toContain('new URL("../../", import.meta.url)');
});
