import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';

const read = (path: string) => readFile(resolve(import.meta.dirname, '../../..', path), 'utf8');

test("the tutorial's blocks are the example that the machine tests run", async () => {
  const guide = await read('docs/guides/describe-a-service.md');
  const blocks = [...guide.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, text]) => text);
  const example = await read('packages/described-service/examples/keystore.moult.yaml');
  expect(blocks.join('\n')).toBe(example.replace(/^#.*\n/, ''));
});
