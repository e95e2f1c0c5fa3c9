// @module-tag programs
import { execFileSync } from 'node:child_process';
import { takeBlock } from '@moult/laboratory';
import { expect, test } from 'vitest';

test('no two test suites get the same block, even in different processes, and an exit releases it', async () => {
  expect([await takeBlock(900, 4), await takeBlock(900, 4)]).toEqual([900, 901]);
  const program = `import(${JSON.stringify(new URL('../../../../e2e/laboratory/src/own-block.ts', import.meta.url).href)})
    .then(({ takeBlock }) => takeBlock(900, 4)).then((block) => process.stdout.write(String(block)))`;
  const other = (): string =>
    execFileSync(
      process.execPath,
      ['--conditions=@moult/source', '--import', 'tsx', '--input-type=module', '--eval', program],
      {
        encoding: 'utf8',
      },
    );
  expect([other(), other()]).toEqual(['902', '902']);
  await takeBlock(900, 4);
  await takeBlock(900, 4);
  await expect(takeBlock(900, 4)).rejects.toThrow('all blocks from 10.900 to 10.903 are in use');
});
