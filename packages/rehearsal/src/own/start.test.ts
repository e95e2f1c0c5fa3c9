// @module-tag programs
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { ProjectFolder } from '../test-support/project-folder.js';
import { chooseStart } from './start.js';

// A longer timeout, because each test starts git several times.
vi.setConfig({ testTimeout: 60_000 });

const noAws = (): Promise<never> => Promise.reject(new Error('the environment was read'));

test('the start is the last commit, with its image files, imports and packages', async () => {
  const project = await ProjectFolder.create('infra/kv');
  const more = "image: { files: [{ from: '../motd', to: '/etc/motd' }] }, tags: { team, owner }";
  const imports = "import { team } from '../team.js';\nimport { owner } from 'company';";
  await project.write('../../.gitignore', 'node_modules\n');
  await project.write('../../.gitattributes', 'motd export-ignore\n');
  await project.write('../../node_modules/company/index.js', "exports.owner = 'acme';");
  await project.write('../team.ts', "export const team = 'old';");
  await project.write('../motd', 'old');
  await project.define('3.5.16', more, imports);
  const commit = await project.commit();
  await project.write('../team.ts', "export const team = 'new';");
  await project.write('../motd', 'new');
  await project.define('3.5.30', more, imports);
  await project.git('add', 'infra/motd');
  const status = await project.git('status', '--short');

  const start = await chooseStart(await project.cluster(), undefined, noAws);
  expect(start.commit).toBe(commit);
  expect(start.source.definition).toMatchObject({
    service: { version: '3.5.16' },
    tags: { team: 'old', owner: 'acme' },
  });
  expect([...start.source.contents.values()].map(String)).toEqual(['old']);
  expect(await project.git('status', '--short')).toBe(status);
});

test('without a repository, a commit, the file or the cluster, the start is the same definition', async () => {
  const project = await ProjectFolder.create();
  const expectSame = async (): Promise<void> => {
    await project.define('3.5.30');
    const cluster = await project.cluster();
    expect((await chooseStart(cluster, undefined, noAws)).source).toBe(cluster);
  };
  await expectSame();
  await project.git('init', '--quiet');
  await expectSame();
  await project.write('.gitignore', 'moult.config.ts\n');
  await project.commit();
  await expectSame();
  await project.write('.gitignore', '');
  await project.define('3.5.16', "name: 'other'");
  await project.commit();
  await expectSame();
});

test('--from takes the overrides of the environment at that revision, and does not read the environment', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.30', "environments: { prod: { service: { version: '3.5.16' } } }");
  await project.commit();
  await project.define('3.5.30', 'environments: { prod: {}, staging: {} }');
  await project.commit();
  const { source } = await chooseStart(await project.cluster('prod'), 'HEAD~1', noAws);
  expect(source.definition.service.version).toBe('3.5.16');
  await expect(chooseStart(await project.cluster('staging'), 'HEAD~1', noAws)).rejects.toThrow(
    'does not define orders in staging',
  );
});

test('an unknown revision is an error, and a revision is never an option or shell text', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16');
  await project.commit();
  const cluster = await project.cluster();
  for (const name of [
    'missing',
    '',
    '--all',
    '--branches',
    '^HEAD',
    'HEAD:moult.config.ts',
    'HEAD; touch ran',
  ])
    await expect(chooseStart(cluster, name, noAws), name).rejects.toThrow('is not a commit');
  expect(existsSync(join(project.folder, 'ran'))).toBe(false);
});

test('a mistake in the committed definition names the commit', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16', 'nodes: 4');
  const commit = await project.commit();
  await project.define('3.5.16');
  await expect(chooseStart(await project.cluster(), undefined, noAws)).rejects.toMatchObject({
    reasons: ['invalid-definition'],
    message: expect.stringContaining(commit) as string,
  });
});

test('an environment starts from what it runs, or from the same definition if it has no instances', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16');
  const running = await project.cluster('prod');
  await project.define('3.5.30');
  const cluster = await project.cluster('prod');
  expect((await chooseStart(cluster, undefined, () => Promise.resolve(running))).source).toBe(running);
  expect((await chooseStart(cluster, undefined, () => Promise.resolve(null))).source).toBe(cluster);
});
