import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { readExample } from './described-cluster.js';

// A rehearsal that waited for the deadline of its health check would take longer.
vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 });

const example = await readExample('keystore');
let team: TeamFolder;

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore), MOULT_VERBOSE: '' };
  await team.write('keystore.moult.yaml', example);
  await team.moult('init keystore');
});

afterAll(() => team[Symbol.asyncDispose]());

/** Commits a mistake in the description, and returns the short output of its rehearsal. */
async function rehearseMistake(from: string, to: string): Promise<string> {
  expect(example).toContain(from);
  await team.write('keystore.moult.yaml', example.replace(from, to));
  const commit =
    'git init -q && git add moult.config.ts keystore.moult.yaml && git -c user.name=a -c user.email=a@example.com commit -qm a';
  expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
  const said = await team.moult('rehearse', 1);
  process.stdout.write(`${said}\n`);
  return said;
}

test('a path that fits no member is shown at once, and ends the rehearsal', async () => {
  const said = await rehearseMistake('version: status.version', 'version: status.release');
  expect(said).toMatch(/waiting: .*version: status\.release has no value[^]*halted at .*has no value/);
});

test('a crash loop ends the rehearsal, which quotes the log and saves the journals', async () => {
  const said = await rehearseMistake('exec etcd ', 'exec etcd --log-konsole ');
  // The server exits within milliseconds, so either step may see that first, and either systemd or the log may report it.
  expect(said).toMatch(/halted at (start-service|prove): .*keystore (did not start|keeps failing)/);
  expect(said).toMatch(/the log of keystore-\d:[^]*not defined: -log-konsole/);
  const [, folder = ''] = /the journals of the nodes are in (.+)$/m.exec(said) ?? [];
  expect(await readdir(folder)).toHaveLength(3);
  expect(await readFile(join(folder, 'keystore-1.log'), 'utf8')).toContain('log-konsole');
});
