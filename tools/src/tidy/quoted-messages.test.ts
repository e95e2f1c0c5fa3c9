import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { phraseSources } from '@moult/laboratory';
import { expect, test } from 'vitest';
import { literalsOf, quotedMessages } from './quoted-messages.js';

const product = {
  path: 'packages/cli/src/refuse.ts',
  text: "// The volume is in another zone.\nsay(`There is no cluster in ${name} to upgrade.`);\nsay('nothing to do');",
};

const linesOf = (text: string, path = 'infra/v2/src/life.campaign.ts'): readonly number[] =>
  quotedMessages([product, { path, text }]).map(({ line }) => line);

test.each([
  "expect(said).toContain('There is no cluster in dev');",
  'expect(said).toMatch(/^There is no cluster in \\w+/);',
  'const killedAt = `${node}: nothing to do`;',
])('a machine test or campaign that quotes the product is found: %s', (text) => {
  expect(linesOf(`\n${text}`)).toEqual([2]);
  expect(linesOf(text, 'e2e/src/a.int.test.ts')).toEqual([1]);
});

test.each([
  "expectReason(end, 'no-cluster');",
  "expect(said).toContain('Error acquiring the state lock');",
  "expect(said).toContain('The volume is in another zone');",
  "test('There is no cluster in dev', () => {});",
  "throw new Error('There is no cluster in dev');",
  "// not-a-message: etcd says this.\nexpect(said).toContain('nothing to do');",
])('codes, other programs’ messages and a test’s own words pass: %s', (text) => {
  expect(linesOf(text)).toEqual([]);
});

test('unit tests may pin a message, and a library’s tests are not compared with the commands', () => {
  const text = "expect(said).toContain('nothing to do');";
  expect(linesOf(text, 'packages/cli/src/refuse.test.ts')).toEqual([]);
  expect(linesOf(text, 'packages/local-cloud/src/up.int.test.ts')).toEqual([]);
});

const sentence = 'The example volume is too small for this release, so enlarge it first.';
const source = { path: 'packages/cli/src/volume/check.ts', text: `say('${sentence}');` };
const pin = { path: 'packages/cli/src/volume/check.test.ts', text: `expect(said).toBe('${sentence}');` };
const other = 'packages/cli/src/rollout/plan.test.ts';

test.each([
  pin.text,
  'expect(said).toMatch(/for this release, so enlarge it first/);',
  `const input = '${sentence}';`,
  `test.each(['${sentence}'])('a case', () => {});`,
])('a sentence that a second unit test file quotes is reported once in each file: %s', (text) => {
  expect(quotedMessages([source, pin, { path: other, text: `\n${text}\n${text}` }])).toMatchObject([
    { path: pin.path, line: 1 },
    { path: other, line: 2, message: expect.stringContaining(`${source.path}:1`) as string },
  ]);
});

test.each([
  "expect(said).toContain('The example volume is too small');",
  `test('${sentence}', () => {});`,
  `// not-a-message: etcd says this.\n${pin.text}`,
])('six words, a test name and an exempt line are not a second pin: %s', (text) => {
  expect(quotedMessages([source, pin, { path: other, text }])).toEqual([]);
});

test('two source files with the same sentence may each have a pin beside them', () => {
  const second = { ...source, path: 'packages/cli/src/rollout/plan.ts' };
  expect(quotedMessages([source, second, pin, { ...pin, path: other }])).toEqual([]);
});

test.each(Object.entries(phraseSources))(
  'the laboratory’s phrase %s is still in its source file',
  async (_, [phrase, path]) => {
    const text = await readFile(join(import.meta.dirname, '../../..', path), 'utf8');
    const messages = path.endsWith('.ts') ? literalsOf({ path, text }).map((one) => one.text) : [text];
    expect(messages).toContainEqual(expect.stringContaining(phrase));
    // A phrase must have no regular expression metacharacters, because tests build patterns from phrases without escaping them.
    expect(phrase).not.toMatch(/[\\^$.*+?()[\]{}|]/);
  },
);
