import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { glob } from 'tinyglobby';
import { expect, test } from 'vitest';
import { matchInProjects } from '../catalogue/match-in-projects.js';

const root = resolve(import.meta.dirname, '../../..');

/** Files that may use a random seed: user-facing programs and campaigns. */
const mayDraw = [
  '**/*.campaign.ts',
  '**/bench/**',
  'infra/examples/releases/etcd-v3/src/testing/open-laboratory.ts',
  'packages/local-cloud/src/cli/up.ts',
];

const startsCloud = /\bLocalCloud\.start(?=\()|\bstart(?=\('up')/g;
const checksProperty = /\bassert(?=\(\s*(?:fc\.)?(?:property|property)\()/g;

/** The argument text of each matching call. */
function callsIn(source: string, kind: RegExp): readonly string[] {
  return [...source.matchAll(kind)].map(({ index, 0: name }) => {
    const from = index + name.length;
    let depth = 0;
    const length = Array.from(source.slice(from)).findIndex((letter) => {
      depth += letter === '(' ? 1 : letter === ')' ? -1 : 0;
      return depth === 0;
    });
    return source.slice(from, from + length + 1);
  });
}

test('a call is read to its end, over lines and calls inside', () => {
  const source =
    "await LocalCloud.start({\n  host: () => host(),\n  seed: 1,\n}); start('up', String(port)); start('down');";
  expect(callsIn(source, startsCloud)).toEqual([
    '({\n  host: () => host(),\n  seed: 1,\n})',
    "('up', String(port))",
  ]);
});

const files = await glob(matchInProjects('src/**/*.ts'), {
  cwd: root,
  ignore: [...mayDraw, 'tools/src/verify/seeds.test.ts'],
});
const sources = await Promise.all(
  files.map(async (file) => ({ file, text: await readFile(join(root, file), 'utf8') })),
);
const callsOf = (kind: RegExp) =>
  sources.flatMap(({ file, text }) => callsIn(text, kind).map((call) => ({ file, call })));

// The seed determines a cloud's delays and stale reads, so a random one would make tests flaky.
test('every cloud that the tests of a commit start has a fixed seed', () => {
  const calls = callsOf(startsCloud);
  expect(calls.length).toBeGreaterThan(20);
  expect(calls.filter(({ call }) => !/\bseed\b/.test(call))).toEqual([]);
});

test('none of these tests uses a random seed', () => {
  const starting = sources.filter(({ text }) => /\b(?:LocalCloud\.start|Laboratory\.open)\(/.test(text));
  expect(starting.length).toBeGreaterThan(20);
  const draws = /(?:\bseed\b|Laboratory\.open).*(?:Math\.random|randomInt)/;
  expect(starting.filter(({ text }) => draws.test(text)).map(({ file }) => file)).toEqual([]);
});

// Without a fixed seed, fast-check picks a random one for every run.
test('every property is checked with a fixed seed', () => {
  const calls = callsOf(checksProperty);
  expect(calls.length).toBeGreaterThan(10);
  expect(calls.filter(({ call }) => !/\bseed: \d+ \},?\s*\)$/.test(call))).toEqual([]);
});
