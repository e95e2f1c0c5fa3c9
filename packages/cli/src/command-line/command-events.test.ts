import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { commandEventSchema, commandResultSchema } from './command-events.js';

const page = await readFile(new URL('../../../../docs/reference/json-output.md', import.meta.url), 'utf8');

/** Finds the reference page's table whose first heading is `heading`, and returns the backquoted names in each of its cells. */
function table(heading: string): readonly (readonly (readonly string[])[])[] {
  const block = page.split('\n\n').find((one) => one.startsWith(`| ${heading} `)) ?? '';
  const namesIn = (cell: string): string[] => [...cell.matchAll(/`(\w+)`/g)].map(([, name = '']) => name);
  return block
    .split('\n')
    .slice(2)
    .map((row) => row.split('|').slice(1).map(namesIn));
}

test('the reference lists exactly the fields of the result document', () => {
  const { properties = {} } = z.toJSONSchema(commandResultSchema);
  expect(table('field').flatMap(([name]) => name)).toEqual(Object.keys(properties));
});

test('the reference lists exactly the types of events and their fields', () => {
  const { oneOf = [] } = z.toJSONSchema(commandEventSchema);
  const defined = oneOf.map(({ properties = {} }) => [properties['type'], Object.keys(properties)]);
  const documented = table('type').map(([types = [], fields = []]) => [
    { type: 'string', const: types[0] },
    ['version', 'time', 'type', ...fields],
  ]);
  expect(documented).toContainEqual([{ type: 'string', const: 'started' }, expect.anything()]);
  expect(documented).toEqual(defined);
});
