import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { exemptFiles, serviceNames } from './service-names.js';

const manifests = Object.entries({
  'packages/ledger-probe': { service: 'ledger' },
  'packages/shop-probe': { service: 'shop', runs: ['ledger'] },
  'infra/one': { image: { name: 'ledger', version: 'v1' } },
}).map(([folder, moult]) => ({
  path: `${folder}/package.json`,
  text: JSON.stringify({ name: folder, version: '1.0.0', bin: { command: 'main.js' }, moult }),
}));

function flaggedLines(path: string, text: string): readonly number[] {
  return serviceNames([...manifests, { path, text }]).map(({ line }) => line);
}

test.each([
  'const ledgerPort = 1;',
  'const askLedger = 1;',
  'const LEDGER_PORT = 1;',
  'class A { #ledger = 1; }',
  'type A = LedgerClient;',
  "import '@moult/ledger-probe';",
  "run('ledgerctl status');",
  "say('LedgerQL is down');",
  'say(`${count} Ledger servers`);',
  'const pattern = /^(ledger|other)$/;',
])('generic code may not contain %s', (code) => {
  expect(flaggedLines('packages/operator/src/a.ts', `// A comment.\n${code}`)).toEqual([2]);
});

test.each([
  '// ledger',
  '/** See {@link ledger}. */\nexport const a = 1;',
  'const ledgering = 1;',
  "say('workshop');",
])('comments and other words pass: %s', (code) => {
  expect(flaggedLines('packages/operator/src/a.ts', code)).toEqual([]);
});

test.each([
  'packages/ledger-probe/src/a.ts',
  'images/ledger/v1/image.ts',
  'infra/one/src/index.ts',
  'packages/shop-probe/src/a.ts',
  'images/shop/v1/image.ts',
  'packages/operator/src/a.test.ts',
  'packages/operator/src/testing/a.ts',
  'packages/cli/src/built-in.ts',
  'packages/cli/src/index.ts',
])('%s may name the service', (path) => {
  expect(flaggedLines(path, "const a = 'ledger';")).toEqual([]);
});

test.each([
  'packages/ledger-probe/src/a.ts',
  'infra/one/src/a.ts',
  'packages/shop-probe-two/src/a.ts',
  'packages/operator/src/built-in.ts',
])('%s may not name a service that it neither is nor runs', (path) => {
  expect(flaggedLines(path, "const a = 'shop';")).toEqual([1]);
});

test('every exempt file exists', () => {
  const root = join(import.meta.dirname, '../../..');
  expect(Object.keys(exemptFiles).filter((path) => !existsSync(join(root, path)))).toEqual([]);
});
