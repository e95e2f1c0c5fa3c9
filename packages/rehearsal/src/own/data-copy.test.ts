import type { ClusterSession } from '@moult/operator/internal';
import type { ClusterCommands } from '@moult/operator/internal/cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runProgram } from '../rehearse/program.js';
import { configOf } from '../request/config-of.js';
import { formatCommand, readRequest, type RehearsalRequest } from '../request/request.js';
import { plainUpgrade } from '../scenario/upgrade.js';
import { copySource } from '../test-support/copy-source.js';
import { ProjectFolder } from '../test-support/project-folder.js';
import { chooseCommands, chooseCreation } from '../scenario/commands.js';
import * as derivedCluster from '../scenario/derived-cluster.js';
import { keyPrefix } from './data-copy.js';
import { chooseSubject } from './own-rehearsal.js';

/** Builds the rehearsal request for `--data-from prod`, upgrading etcd 3.5.16 to 3.5.30, as if the user had confirmed the prompt. */
async function requestFor(more: string, copy = copySource) {
  const project = await ProjectFolder.create();
  await project.define('3.5.16', more);
  const running = await project.cluster('prod');
  await project.define('3.5.30', more);
  const read = () => Promise.resolve({ ...copy, running });
  const confirmed: RehearsalRequest[] = [];
  await runProgram(['--data-from', 'prod'], {
    environment: {},
    seed: 42,
    out: () => undefined,
    err: () => undefined,
    subject: (request, invoked) => chooseSubject(request, { ...invoked, folder: project.folder }, read),
    rehearse: () => Promise.resolve({ kind: 'stopped', left: { kind: 'nothing' } }),
    account: {
      agree: (request) => Promise.resolve(void confirmed.push(request)),
      cleanUp: () => Promise.resolve(),
    },
  });
  const [request] = confirmed;
  if (request?.own === undefined) throw new Error('no confirmation was requested');
  return { request, ...request.own };
}

test("a copy is isolated before and after its upgrade, and has none of the environment's network and policies", async () => {
  const { service } = await requestFor(
    "network: { cidr: '10.9.0.0/16' }, monitoring: { policies: ['arn:aws:iam::aws:policy/AmazonS3FullAccess'] }",
  );
  for (const release of [service.from, service.to, service.to.previous])
    expect(release?.stack).toMatchObject({ isolation: { endpoints: ['ssm'] }, rolePolicies: [] });
  expect(service.own?.from.network).toEqual({});
});

test("a copy has the environment's region, images, instance type and volumes", async () => {
  const { request, service, substitutions } = await requestFor(
    "instanceType: 'm7i.large', volume: { sizeGiB: 20, type: 'io2', iops: 4000 }",
  );
  const config = configOf(request, plainUpgrade, service);
  const real = { region: 'eu-west-1', instanceType: 'm7i.large', dataVolumeGiB: 50 };
  expect(config).toMatchObject({ ...real, imageId: 'ami-from' });
  expect(chooseCommands(service, service.to, copySource.images).defined?.target).toMatchObject({
    definition: { instanceType: 'm7i.large', volume: { sizeGiB: 50 } },
    imageId: 'ami-to',
    isolation: { endpoints: ['ssm'] },
  });
  expect(service.from.stack).toMatchObject({ volumeType: 'io2', volumeIops: 4000 });
  expect(service.own?.from.service.version).toBe('3.5.16');
  expect(substitutions).toEqual([]);
  expect(formatCommand(request)).toMatch(/ --data-from prod --cluster orders --scenario upgrade --seed 42$/);
});

// Safety rule: a restore from another environment is what disables a copy's subscriptions and scheduled jobs.
test('the backup is restored as a copy of another environment', async () => {
  const { service } = await requestFor('');
  const restore = vi.fn<ClusterCommands['restore']>();
  const spy = vi.spyOn(derivedCluster, 'runOnDerived').mockImplementation(async (_, __, work) => {
    await work({ restore } as unknown as ClusterCommands);
    return 0;
  });
  onTestFinished(() => spy.mockRestore());
  await chooseCreation(service, 'ami-from').restore?.({} as ClusterSession, copySource.backup);
  expect(restore.mock.calls).toEqual([[copySource.backup.id, { from: 'prod' }]]);
});

test('a copy requires authentication only if its backup did', async () => {
  const backup = { ...copySource.backup, requiresLogin: false };
  const { service, substitutions } = await requestFor('authentication: true', { ...copySource, backup });
  expect([service.from.access, service.to.access, service.admit]).toEqual([undefined, undefined, undefined]);
  expect(substitutions).toEqual([expect.stringContaining('Authentication was off')]);
});

test.each([
  { cloud: 'local' },
  { region: 'us-east-2' },
  { from: 'main' },
  { service: 'consul' },
  { cleanUp: true },
  { scenario: 'bad-image' },
  { environment: 'staging' },
])('--data-from refuses %j', (flags) => {
  const read = readRequest({ dataFrom: 'prod', ...flags }, { seed: 1, region: null });
  expect(read).toMatchObject({ kind: 'refused', because: [expect.stringContaining('--data-from')] });
});

test("the keys of a copy's clients are below the name of its environment", () => {
  expect(keyPrefix({ copy: copySource }, 'test-0a1b2c3d')).toBe('rehearsal/test-0a1b2c3d/');
});
