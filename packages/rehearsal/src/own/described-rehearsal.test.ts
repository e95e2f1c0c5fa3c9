// @module-tag programs
import { join } from 'node:path';
import { findDescriptionDigest, type OpenThrowaway, readRehearsalRecord } from '@moult/operator/internal';
import { expect, test, vi } from 'vitest';
import { readRequest, type RehearsalRequest } from '../request/request.js';
import { chooseCommands } from '../scenario/commands.js';
import { deriveCluster } from '../scenario/derived-cluster.js';
import { loadWorkload } from '../service/rehearsals.js';
import { buildJudgedResult } from '../test-support/judged-result.js';
import { ProjectFolder } from '../test-support/project-folder.js';
import { chooseSubject } from './own-rehearsal.js';
import { withOwnName } from './own-sessions.js';

// A longer timeout, because each test starts git several times.
vi.setConfig({ testTimeout: 60_000 });

/** Writes the description of a service that has only this version, and a cluster of it. */
async function define(project: ProjectFolder, version: string, more = '', scripts = {}): Promise<void> {
  const description = {
    server: { process: 'ledgerd', openFile: 'books.db', port: 7000 },
    ask: { status: { get: '/status' } },
    version: 'status.version',
    leader: 'status.leader',
    voters: ['status.peers[*]'],
    electionTimeout: '2s',
    position: 'status.index',
    healthy: [{ 'status.ok': true }],
    unproved: ['marker', 'member', 'same'],
    create: {
      defaultVersion: version,
      versions: { [version]: { url: `https://example.com/${version}`, sha256: '0'.repeat(64) } },
      install: `install-ledger-${version}`,
      start: 'exec ledgerd',
      ports: { peers: [7001], clients: [7000] },
    },
    workload: { write: 'write-keys', list: 'list-keys', ...scripts },
  };
  await project.write('ledger.moult.yaml', JSON.stringify(description));
  await project.define(version, `service: { name: 'ledger', version: '${version}' }, ${more}`);
}

/** A repository with version 1.0.0 in its last commit and 1.0.1 in its working tree. */
async function createProject(): Promise<ProjectFolder> {
  const project = await ProjectFolder.create();
  await define(project, '1.0.0');
  await project.commit();
  await define(project, '1.0.1');
  return project;
}

async function choose({ folder }: ProjectFolder, flags = {}): Promise<NonNullable<RehearsalRequest['own']>> {
  const read = readRequest(flags, { seed: 7, region: null });
  if (read.kind !== 'request') throw new Error(read.because.join(' '));
  const subject = await chooseSubject(read.request, {
    folder,
    args: [],
    given: {},
    variables: {},
    say: () => undefined,
  });
  if (subject.kind !== 'rehearsal' || subject.request.own === undefined)
    throw new Error('no definition was chosen');
  return subject.request.own;
}

test("each image is built from the recipe of its own revision, although today's description lacks the old version", async () => {
  const { service } = await choose(await createProject());
  const readInstall = async (side: 'from' | 'to'): Promise<string | undefined> => {
    const { contents } = await service.definition(service[side].image.version);
    return [...contents.values()].map(String).find((text) => text.startsWith('install-ledger'));
  };
  expect([await readInstall('from'), await readInstall('to')]).toEqual([
    'install-ledger-1.0.0',
    'install-ledger-1.0.1',
  ]);
});

test("the record has the description's digest", async () => {
  const { service, conclude } = await choose(await createProject());
  const result = await conclude(await buildJudgedResult());
  const path = result.kind === 'judged' ? result.outcome.record?.path : undefined;
  expect(service.own?.described?.digest).toMatch(/^[0-9a-f]{64}$/);
  expect((await readRehearsalRecord(path ?? ''))?.descriptionDigest).toBe(service.own?.described?.digest);
});

test('the clients and the runner load the description, and refuse one that was edited meanwhile', async () => {
  const project = await createProject();
  const { service } = await choose(project);
  const { defined } = chooseCommands(service, service.to, { from: { id: 'ami-1' }, to: { id: 'ami-2' } });
  if (defined === undefined) throw new Error('a definition is applied');
  const derive = () => deriveCluster(defined.target, { config: {}, folder: project.folder } as never);
  const load = () => loadWorkload({ service: 'ledger', listedAs: null, described: service.own?.described });
  expect((await derive()).service.name).toBe('ledger');
  expect((await load()).workload).toMatchObject({ scripts: { write: 'write-keys', port: 7000 } });
  await define(project, '1.0.2');
  for (const attempt of [derive, load])
    await expect(attempt()).rejects.toMatchObject({ reasons: ['invalid-definition'] });
});

test('a kept environment gets a copy of the description, which its commands need', async () => {
  const { service } = await choose(await createProject());
  const kept = await ProjectFolder.create();
  const opened = {
    session: {
      config: { region: 'eu-west-1', keyPair: 'test-1' },
      stateBucket: 'bucket',
      folder: kept.folder,
    },
    keep: () => Promise.resolve({ environment: 'test-1', identity: join(kept.folder, 'key') }),
  } as unknown as OpenThrowaway;
  await withOwnName(opened, service).keep();
  expect(findDescriptionDigest((await kept.cluster()).service)).toBe(service.own?.described?.digest);
});

test('the scenario waves and a resize are refused before anything starts', async () => {
  const project = await createProject();
  await expect(choose(project, { scenario: 'waves', nodes: '3' })).rejects.toMatchObject({
    reasons: ['not-supported'],
  });
  await define(project, '1.0.0', 'nodes: 5');
  await expect(choose(project)).rejects.toMatchObject({ reasons: ['not-supported'] });
});

test('a heavy load is refused before anything starts, until the description has its script', async () => {
  const project = await createProject();
  await expect(choose(project, { load: 'heavy' })).rejects.toMatchObject({
    reasons: ['not-supported'],
    message: 'The description of ledger has no script workload.load: add one, or omit --load.',
  });
  const { digest } = (await choose(project)).service.own?.described ?? {};
  await define(project, '1.0.1', '', { load: 'load-keys' });
  const { service } = await choose(project, { load: 'heavy' });
  expect(service.scripted?.scripts?.load).toBe('load-keys');
  // Records and unfinished runs stay valid.
  expect(service.own?.described?.digest).toBe(digest);
});
