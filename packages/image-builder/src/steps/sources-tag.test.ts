import { expect, test } from 'vitest';
import type { SourceVariant } from '../definition/source.js';
import { sourcesTag } from './sources-tag.js';

const definition = { name: 'demo', version: 'v1' };
const source = (name: string) => {
  const variant: SourceVariant = {
    kind: 'url',
    version: '1.0',
    url: 'https://a.example/',
    sha256: 'a'.repeat(64),
  };
  return { name, variant };
};

test('the tag records the origin and checksum of each source', () => {
  const one = `=url:1.0:${'a'.repeat(64)}`;
  expect(sourcesTag(definition, [])).toBe('');
  expect(sourcesTag(definition, [source('tool'), source('other')])).toBe(`tool${one},other${one}`);
});

test('checksums are shortened if there are many sources', () => {
  const names = ['one', 'two', 'three', 'four'];
  const said = names.map((name) => `${name}=url:1.0:${'a'.repeat(12)}`).join(',');
  expect(sourcesTag(definition, names.map(source))).toBe(said);
});

test('sources that still do not fit in the tag are refused, not truncated', () => {
  // A tag value holds 256 characters. Eight sources need 8 × 21 of them and seven commas, which leaves 81 for their names.
  const names = (last: number) =>
    [...Array.from({ length: 7 }, () => 'a'.repeat(10)), 'b'.repeat(last)].map(source);
  expect(sourcesTag(definition, names(11))).toHaveLength(256);
  expect(() => sourcesTag(definition, names(12))).toThrow(
    'image.ts of demo v1: sources: the tag moult:sources holds 256 characters, but these 8 sources need 257',
  );
});

test('companions and checksums are omitted if the tag would be too long', () => {
  const companions = Array.from({ length: 12 }, (_, at) => ({
    ...source(`lib${at}`),
    isCompanion: true as const,
  }));
  expect(sourcesTag(definition, [source('tool'), ...companions])).toMatch(/^tool=\w+:[\d.]+$/);
});
