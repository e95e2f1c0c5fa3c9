import { join } from 'node:path';
import { expectReason } from '@moult/laboratory';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster } from './described-cluster.js';
import {
  expectPromptHalt,
  file,
  findLoggedTime,
  runUntilHalt,
  silencingDrain,
  twoElectionsMs,
  writeMistakes,
  wrongCatchUp,
  wrongPath,
  wrongSetting,
} from './mistakes.js';

// The tests in this file depend on each other, and run in order. A run that waited for the deadline of its health check would take longer.
vi.setConfig({ testTimeout: 600_000, hookTimeout: 600_000 });

const apply = 'apply dev --yes';
const abort = 'abort dev --because corrected';

let team: TeamFolder;
let cluster: DescribedCluster;

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  await writeMistakes(team);
  const path = join(team.path, file);
  cluster = await DescribedCluster.define(team, { name: 'keystore', path, version: '3.4.23' });
  await cluster.build();
  return () => cluster[Symbol.asyncDispose]();
});
afterAll(() => team[Symbol.asyncDispose]());

const printJournal = 'journalctl -u keystore --utc -o short-iso-precise';

/** The time of the current run's last fact of a kind in a step. */
async function findFactTime(step: string, kind: 'effect-done' | 'step-started'): Promise<number> {
  const lines = (await team.moult('journal dev --json')).split('\n').filter((line) => line.startsWith('{'));
  const entries = lines.map((line) => JSON.parse(line) as Entry);
  return entries.findLast(({ fact }) => fact.kind === kind && fact.step === step)?.at ?? NaN;
}

test('a path that fits no member halts the creation, and service check names it', async () => {
  await writeMistakes(team, wrongPath);
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  const cause = `${file}: version: status.release has no value`;
  expect(said).toContain(cause);
  const nodes = ['keystore-1', 'keystore-2', 'keystore-3'];
  const journals = await Promise.all(nodes.map((node) => cluster.lab.root(node, printJournal)));
  const answeringAt = findLoggedTime(journals, 'ready to serve client requests', 1);
  expectPromptHalt('apply, path', haltedAt - answeringAt - twoElectionsMs);
  expect(await team.moult('service check dev', 4)).toContain(cause);
});

test('service check finds the corrected cluster healthy', async () => {
  await writeMistakes(team);
  await team.moult(abort, 3);
  process.stdout.write(`${await team.moult(apply)}\n`);
  const began = Date.now();
  const said = await team.moult('service check dev');
  process.stdout.write(`${said}\nMEASURED service check: ${String((Date.now() - began) / 1000)} s\n`);
  expect(said.match(/→ healthy/g)).toHaveLength(3);
  const byTag = 'service check keystore --tag moult:cluster=keystore'.split(' ');
  const refused = await team.run(join(team.path, 'node_modules/.bin/moult'), ...byTag);
  expectReason(refused, 'created-by-moult');
  expect(refused.said).toContain('moult service check keystore dev');
});

test('a check that fits no member halts an upgrade once the first node is back', async () => {
  await writeMistakes(team, ['exec etcd ', 'exec etcd --log-level info '], wrongCatchUp);
  await cluster.build();
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  expect(said).toMatch(/halted at .*keystore\.moult\.yaml: caughtUp check 1: .*backlog/);
  expect(said).toMatch(/^next: .* abort dev/m);
  const startedAt = await findFactTime('prove', 'step-started');
  expectPromptHalt('apply, catching up', haltedAt - startedAt - twoElectionsMs);
  await team.moult(abort, 3);
});

test('a marker that no member reads halts an upgrade before its stop', async () => {
  await writeMistakes(team, wrongSetting, ['get, moult,', 'get, molt,']);
  await cluster.build();
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  expect(said).toContain(`${file}: marker.read: its answer has no value`);
  const writtenAt = await findFactTime('save-snapshot', 'effect-done');
  expectPromptHalt('apply, marker', haltedAt - writtenAt - twoElectionsMs);
  await team.moult(abort, 3);
});

test('a check that fits no member halts an upgrade before its first stop', async () => {
  await writeMistakes(team, wrongSetting, silencingDrain, ['size(cluster.members)', 'size(cluster.peers)']);
  await cluster.build();
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  expect(said).toMatch(/halted at .*keystore\.moult\.yaml: safeToStop check 1: .*peers/);
  expectPromptHalt(
    'apply, check',
    haltedAt - (await findFactTime('before-stop', 'step-started')) - twoElectionsMs,
  );
  await team.moult(abort, 3);
});

test('a drain that silences its member is undone, and halts the upgrade', async () => {
  await writeMistakes(team, wrongSetting, silencingDrain);
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  expect(said).toContain(`stopped answering after the call "drain" (${file}: beforeStop.drain)`);
  expectPromptHalt('apply, drain', haltedAt - (await findFactTime('before-stop', 'effect-done')));
  await team.moult(abort, 3);
  await team.moult('service check keystore dev');
});

test('a crash loop halts the upgrade, which quotes the log', async () => {
  await writeMistakes(team, wrongSetting);
  const { said, haltedAt } = await runUntilHalt(team, apply, 3);
  expect(said).toMatch(/the log of keystore-\d:[^]*not defined: -log-konsole[^]*moult\.yaml: create\.start/);
  // The node still has its old instance too.
  const [, instance = ''] = /Its replacement is (i-\w+)/.exec(said) ?? [];
  const journal = await cluster.lab.rootOn(instance, printJournal);
  expectPromptHalt('apply, setting', haltedAt - findLoggedTime([journal], 'not defined', 3));
});
