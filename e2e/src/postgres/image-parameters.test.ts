import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { postgres } from '@moult/postgres-probe/service';
import { expect, test } from 'vitest';

const readImageFile = (path: string) =>
  readFileSync(resolve(import.meta.dirname, '../../../images/postgres', path), 'utf8');
const listAccepted = (names: readonly string[]) =>
  names.filter((name) => postgres.provisioning?.clusterSettings?.validate({ [name]: 'on' }).length === 0);

test('clusterSettings refuses every parameter that the image generates, and would override', () => {
  const [, object = ''] =
    /\$volume as .*\| \{([^]*?)\}'/.exec(readImageFile('recipe/files/lib/postgres-data.sh')) ?? [];
  const names = [...object.replaceAll(/#.*/g, '').matchAll(/(\w+):/g)].map(([, name = '']) => name);
  expect(names).toContain('shared_buffers');
  expect(listAccepted(names)).toEqual([]);
});

test('clusterSettings refuses every parameter that service.settings refuses because Moult sets it', () => {
  const groups = readImageFile('cluster/index.ts').matchAll(
    /keys: \[([^\]]*)\],\s*message:\s*'is set by Moult/g,
  );
  const names = [...groups].flatMap(([, list = '']) => list.match(/[\w*]+/g) ?? []);
  expect(names).toContain('fsync');
  expect(listAccepted(names.map((name) => name.replace('*', 'key')))).toEqual([]);
});
