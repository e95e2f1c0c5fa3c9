import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { runTerraform } from '../test-support/run-terraform.js';

test('the example of a load balancer is valid for the pinned provider', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'moult-load-balancer-'));
  const example = resolve(import.meta.dirname, '../../../infra/examples/postgres/load-balancer');
  await cp(example, folder.path, { recursive: true });
  for (const command of ['init', 'validate']) {
    const { exitCode, stderr } = await runTerraform({ folder: folder.path, variables: {}, env: {} }, [
      command,
    ]);
    expect(exitCode, stderr).toBe(0);
  }
});
