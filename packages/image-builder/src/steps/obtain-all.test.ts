import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BuildEvent } from '../build/events.js';
import { sha256 } from '../definition/contents.js';
import { definitionSchema } from '../definition/definition.js';
import type { SourceVariant } from '../definition/source.js';
import type { ObtainedSource } from '../sources/obtain.js';
import { Unreachable } from '../sources/unreachable.js';
import { obtainAll } from './obtain-all.js';

let cacheDir: string;
beforeEach(async () => {
  cacheDir = await mkdtemp(join(tmpdir(), 'sources-'));
});
afterEach(() => rm(cacheDir, { recursive: true, force: true }));

const variants: readonly SourceVariant[] = [
  { kind: 'url', version: '2.0.0', url: 'https://releases.example/tool.zip', sha256: sha256('url') },
  { kind: 'conda', version: '1.7.3', package: 'tool', build: 'h1_0', sha256: sha256('conda') },
];

async function obtainFrom(
  reachable: string,
  declared: readonly unknown[] = variants,
): Promise<{
  readonly events: readonly BuildEvent[];
  readonly log: string;
  readonly sources: readonly ObtainedSource[];
}> {
  const definition = definitionSchema.parse({
    name: 'demo',
    version: 'v1',
    base: { name: 'base', owners: ['self'] },
    sources: [{ name: 'tool', variants: declared }],
    tests: [{ script: 'test.sh' }],
  });
  const events: BuildEvent[] = [];
  let log = '';
  const sources = await obtainAll(
    { definition, contents: new Map() },
    {
      cacheDir,
      environment: {},
      watch: (event) => void events.push(event),
      fetcher: ({ kind }) =>
        kind === reachable
          ? Promise.resolve(Buffer.from(kind))
          : Promise.reject(new Unreachable('getaddrinfo ENOTFOUND')),
    },
    { log: { write: (text) => void (log += text) } },
  );
  return { events, log, sources };
}

test('a fallback is named in one note, and the network error is only in the log', async () => {
  const { events, log } = await obtainFrom('conda');
  const text = "tool: releases.example is unreachable, using conda-forge's 1.7.3 instead of 2.0.0";
  expect(events).toEqual([{ kind: 'note', topic: 'fallback', text }]);
  expect(log).toContain('getaddrinfo ENOTFOUND');
});

test('a cached fallback does not claim that the publisher is unreachable', async () => {
  await obtainFrom('conda');
  expect((await obtainFrom('url')).events).toMatchObject([
    { text: "tool: using conda-forge's 1.7.3 from the download cache instead of 2.0.0" },
  ]);
});

test.each([
  ['url', ['tool']],
  ['conda', ['tool', 'libtool']],
])('if only %s is reachable, the sources are %j', async (reachable, names) => {
  const dependencies = [{ package: 'libtool', version: '3', build: 'h2_0', sha256: sha256('conda') }];
  const { sources } = await obtainFrom(reachable, [variants[0], { ...variants[1], dependencies }]);
  expect(sources.map(({ name }) => name)).toEqual(names);
});

test('a dependency with another checksum ends the build', async () => {
  const dependencies = [{ package: 'libtool', version: '3', build: 'h2_0', sha256: sha256('other') }];
  await expect(obtainFrom('conda', [{ ...variants[1], dependencies }])).rejects.toThrow(sha256('other'));
});

test('the first choice needs no note', async () => {
  expect(await obtainFrom('url')).toMatchObject({ events: [], log: '' });
});
