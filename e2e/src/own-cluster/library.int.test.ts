import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { imageStore, Laboratory, phrases } from '@moult/laboratory';
import { root } from '@moult/tools';
import { expect, test } from 'vitest';
import { terraformVariables } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

test("the manual's program compiles against the packed package, and runs a cluster's whole life", async () => {
  const guide = await readFile(join(root, 'docs/guides/use-moult-as-a-library.md'), 'utf8');
  const program = /```ts\n(.+?)\n```/s.exec(guide)?.[1] ?? '';
  expect(program.split('\n').length).toBeLessThanOrEqual(25);
  await using team = await TeamFolder.installPacked();
  const compile = async (text: string) => {
    await team.write('upgrade.mts', text);
    const node = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
    const options = ['--strict', '--module', 'nodenext', '--target', 'es2025', ...node];
    return team.run(
      process.execPath,
      join(root, 'node_modules/typescript/bin/tsc'),
      ...options,
      'upgrade.mts',
    );
  };
  // Negative control: the reason codes are typed.
  expect((await compile(program.replace("'interrupted'", "'stopped'"))).said).toContain('TS2345');
  expect(await compile(program)).toEqual({ code: 0, said: '' });

  await using lab = await Laboratory.open(etcd, 1, [], { imageStore });
  team.variables = { ...lab.env('staging'), ...terraformVariables(), MOULT_HOME: '' };
  await team.moult('init etcd --service-version 3.5.16');
  await team.edit('nodes: 3,', 'nodes: 3, volume: { sizeGiB: 1 },');
  // The program also builds images, for which the manual prescribes full access to EC2.
  const Statement = [{ Sid: 'Build', Effect: 'Allow', Action: ['ec2:*'], Resource: ['*'] }] as const;
  team.variables = await team.authorize('apply staging', { Version: '2012-10-17', Statement });
  const { code, said } = await team.run(process.execPath, 'upgrade.mjs');
  expect(code, said).toBe(0);
  expect(said).toContain('cancelled; next: apply\n');
  expect(said.match(/^etcd-\d \S+$/gm)).toEqual([1, 2, 3].map((at) => `etcd-${String(at)} 3.5.30`));
  // Both the creation and the upgrade apply the plan that they showed.
  expect(said.split(phrases.planReused)).toHaveLength(3);
  await expect.poll(() => lab.census('staging')).toEqual({});
}, 1_800_000);
