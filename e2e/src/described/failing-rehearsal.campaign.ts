import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imageStore } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { terraformVariables } from '../own-cluster/small-cluster.js';
import { TeamFolder } from '../own-cluster/team-folder.js';
import {
  expectPromptHalt,
  file,
  findLoggedTime,
  type Mistake,
  runUntilHalt,
  silencingDrain,
  twoElectionsMs,
  writeMistakes,
  wrongPath,
  wrongSetting,
} from './mistakes.js';

// A rehearsal that waited for the deadline of its health check would take longer.
vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 });

let team: TeamFolder;

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  team.variables = { ...terraformVariables(), MOULT_HOME: dirname(imageStore), MOULT_VERBOSE: '' };
  await writeMistakes(team);
  await team.moult('init keystore');
});

afterAll(() => team[Symbol.asyncDispose]());

async function commitMistake(mistake: Mistake): Promise<void> {
  await writeMistakes(team, mistake);
  const commit = `git init -q && git add moult.config.ts ${file} && git -c user.name=a -c user.email=a@example.com commit -qm a --allow-empty`;
  expect(await team.run('sh', '-c', commit)).toEqual({ code: 0, said: '' });
}

function findJournalFolder(said: string): string {
  return /the journals of the nodes are in (.+)$/m.exec(said)?.[1] ?? '';
}

async function readJournals(said: string): Promise<readonly string[]> {
  const folder = findJournalFolder(said);
  const names = await readdir(folder);
  expect(names).toHaveLength(3);
  return Promise.all(names.map((name) => readFile(join(folder, name), 'utf8')));
}

test('a path that fits no member is shown at once, and ends the rehearsal', async () => {
  await commitMistake(wrongPath);
  const { said, haltedAt } = await runUntilHalt(team, 'rehearse', 1);
  expect(said).toMatch(
    /waiting: .*has no value[^]*halted at .*keystore\.moult\.yaml: version: status\.release/,
  );
  const answeringAt = findLoggedTime(await readJournals(said), 'ready to serve client requests', 1);
  expectPromptHalt('rehearse, path', haltedAt - answeringAt - twoElectionsMs);
});

test('an interrupted rehearsal saves the journals', async () => {
  await commitMistake(wrongPath);
  const said = await team.disturbMoult('rehearse', 'waiting: ', (stop) => Promise.resolve().then(stop), 130);
  process.stdout.write(`${said}\n`);
  expect(await readdir(findJournalFolder(said))).toContain('keystore-1.log');
});

test('a crash loop ends the rehearsal, which quotes the log and saves the journals', async () => {
  await commitMistake(wrongSetting);
  const { said, haltedAt } = await runUntilHalt(team, 'rehearse', 1);
  // The server exits within milliseconds, so either step may see that first, and either systemd or the log may report it.
  expect(said).toMatch(/halted at (start-service|prove): .*keystore (did not start|keeps failing)/);
  expect(said).toMatch(/the log of keystore-\d:[^]*not defined: -log-konsole[^]*moult\.yaml: create\.start/);
  expectPromptHalt(
    'rehearse, setting',
    haltedAt - findLoggedTime(await readJournals(said), 'not defined', 3),
  );
});

test('a drain that silences its member ends the rehearsal', async () => {
  await commitMistake(silencingDrain);
  const { said } = await runUntilHalt(team, 'rehearse', 1);
  expect(said).toMatch(/halted at .*after the call "drain" \(keystore\.moult\.yaml: beforeStop\.drain\)/);
  const log = await readFile(join(findJournalFolder(said), '../rehearsal.log'), 'utf8');
  const findMs = (text: string): number =>
    1000 * Number(new RegExp(`^ *([\\d.]+) s .*${text}`, 'm').exec(log)?.[1]);
  expectPromptHalt('rehearse, drain', findMs('halted') - findMs('drain is done'));
});
