import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { definitionSchema } from './schema.js';

/** The dotted paths of a schema's keys. Lists and records count as one key. */
function keysOf(schema: z.core.$ZodType, path: readonly string[] = []): readonly string[] {
  if (schema instanceof z.ZodExactOptional) return keysOf(schema.unwrap(), path);
  if (!(schema instanceof z.ZodObject) || path.length === 2) return [path.join('.')];
  const shape: z.core.$ZodShape = schema.shape;
  return Object.entries(shape).flatMap(([key, inner]) => keysOf(inner, [...path, key]));
}

test('docs/reference/definition.md lists exactly the keys of a definition', async () => {
  const page = await readFile(new URL('../../../../docs/reference/definition.md', import.meta.url), 'utf8');
  const documented = [...page.matchAll(/^\| (`[^|]+)\|/gm)].flatMap(([, cell = '']) =>
    cell.trim().replaceAll('`', '').split(', '),
  );
  // The page describes `environments` above its tables.
  expect([...documented, 'environments'].toSorted()).toEqual(keysOf(definitionSchema).toSorted());
});
