import { S3Lease } from '@moult/aws';
import { listRuns, S3FinalizationJournal } from '@moult/aws/internal';
import { done } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { type FinalizableCluster, finalizableCluster } from '../testing/finalizable-cluster.js';
import { newRun } from '../state/current-run.js';
import { readFinalizations } from '../state/finalization-record.js';
import { finalizeCluster } from './finalize.js';
import type { ManagedCluster } from './managed-cluster.js';
import { planCluster } from './plan.js';
import { rollBackCluster } from './rollback.js';
import { printClusterStatus, type RunStatus } from './status.js';
import { upgradeCluster } from './upgrade.js';
import { withSteps } from '../testing/with-steps.js';

const yes = (): Promise<boolean> => Promise.resolve(true);
const unasked = (): Promise<boolean> => Promise.reject(new Error('no confirmation was expected'));

/** Creates a cluster whose finalization is pending, without running an upgrade first. */
async function pending(): Promise<FinalizableCluster & { readonly version: string }> {
  const world = await finalizableCluster();
  const version = world.service.format;
  world.service.format = 'older';
  return { ...world, version };
}

/** Writes the finalization journal of a process that was killed right after its first entry. */
async function recordBegun(world: FinalizableCluster, version: string): Promise<void> {
  const { s3, place } = (await world.read()).records;
  const journal = new S3FinalizationJournal(s3, place);
  const entry = {
    target: version,
    serviceVersion: version,
    run: null,
    by: 'ada',
    at: '2026-01-02T03:04:05Z',
  };
  await journal.append({ ...entry, kind: 'begun' }, await journal.read());
}

async function statusOf(cluster: ManagedCluster): Promise<RunStatus['finalization']> {
  return (await printClusterStatus(cluster.forCommand('read'))).finalization;
}

/** Opens the cluster with one of the simulation's images as the rollout target. */
async function aimedAt(world: FinalizableCluster, image: '1' | '2'): Promise<ManagedCluster> {
  const { image: wanted, serviceVersion } = world.scenario.release(image);
  const target = adoptedTarget(world.session, { image: wanted, serviceVersion });
  return withSteps(await world.read(), {
    preview: () => Promise.resolve({ hasChanges: false, result: {}, target }),
    check: () => Promise.resolve(target),
    prepare: () => Promise.reject(new Error('something was changed')),
  });
}

test('an upgrade leaves finalization pending, and finalize records its intent before the change', async () => {
  const world = await finalizableCluster();
  const { service, lines } = world;
  const version = await world.upgrade();
  expect(service.requests).toEqual([]);
  expect(lines.at(-1)).toMatch(/ finalize$/);
  expect(await statusOf(await world.read())).toMatchObject({ state: 'pending', target: version });
  const { records, last } = await world.read();
  const carryOut = service.onRequest;
  const during: unknown[] = [];
  service.onRequest = async (target) => {
    const lease = new S3Lease(records.s3, { ...records.place, name: 'lease.json' }, Date.now);
    during.push(await world.journal(), await lease.holder());
    return carryOut(target);
  };
  expect(await world.finalize()).toBe(0);
  expect(during).toEqual([['begun'], 'test']);
  const at: unknown = expect.stringMatching(/^2023-11-14T22:1/);
  const entry = { target: version, by: 'test', at, run: last.pointer.record?.run };
  expect((await readFinalizations(records)).entries).toMatchObject([
    { ...entry, kind: 'begun' },
    { ...entry, kind: 'finished' },
  ]);
  expect(await statusOf(await world.read())).toEqual({ state: 'none' });
  expect((await world.read()).last.pointer.record).toEqual(last.pointer.record);
  const journals = { ...records.place, prefix: `${records.place.prefix}journal/` };
  expect(await listRuns(records.s3, journals)).toEqual([entry.run]);
}, 30_000);

test('with nothing pending, nothing is asked or recorded', async () => {
  const world = await finalizableCluster();
  expect(await world.finalize(unasked)).toBe(0);
  expect(await world.journal()).toEqual([]);
});

test('a service without the capability has nothing to finalize, and no such status', async () => {
  const cluster = await managedOf((await adoptedScenario('')).session);
  await finalizeCluster(cluster, unasked);
  expect(await statusOf(cluster)).toBeUndefined();
});

test('the change and its consequence are shown before the prompt, and declining changes nothing', async () => {
  const world = await pending();
  let shown = '';
  const code = await world.finalize(() => {
    shown = world.lines.join('\n');
    return Promise.resolve(false);
  });
  expect(shown).toMatch(/raise the data format[^]*cannot start afterwards/);
  expect([code, world.lines.at(-1)]).toEqual([1, 'reason: declined']);
  expect([world.service.requests, await world.journal()]).toEqual([[], []]);
});

const arbiter = { node: 'kv-1', setting: 'arbiter', value: 'true', because: 'it holds no data' };
const faults: readonly [string, Partial<FinalizableCluster['service']>, string][] = [
  ['an unreachable member', { fault: 'silent' }, 'member-unhealthy'],
  ['an unhealthy member', { fault: { healthy: false } }, 'member-unhealthy'],
  ['an unknown voter', { fault: { voters: ['kv-1', 'kv-2', 'kv-3', 'kv-9'] } }, 'member-unhealthy'],
  ['a member on another version', { fault: { version: '0' } }, 'version-mismatch'],
  ['an unsafe setting', { unsafe: [arbiter] }, 'unsafe-setting'],
];

test.each(faults)('%s is refused before the prompt', async (_, fault, reason) => {
  const world = await pending();
  Object.assign(world.service, fault);
  await expect(world.finalize(unasked)).rejects.toMatchObject({ exitCode: 4, reasons: [reason] });
});

test.each(faults)('%s that appears during the prompt is refused', async (_, fault, reason) => {
  const world = await pending();
  const finalized = world.finalize(() => {
    Object.assign(world.service, fault);
    return yes();
  });
  await expect(finalized).rejects.toMatchObject({ exitCode: 4, reasons: [reason] });
  expect([world.service.requests, await world.journal()]).toEqual([[], []]);
});

test('a confirmation does not cover a version that was rolled out during the prompt', async () => {
  const world = await pending();
  const finalized = world.finalize(() => world.upgrade().then(yes));
  await expect(finalized).rejects.toMatchObject({ reasons: ['stale-plan'] });
  expect(world.service.requests).toEqual([]);
}, 30_000);

test('members that agree on another version than the deployed one are refused', async () => {
  const world = await pending();
  const cluster = await world.read();
  const finalizer = await cluster.finalizer();
  if (finalizer === null) throw new Error('the test service has no finalization');
  const withMembers: typeof finalizer.withMembers = (work) =>
    finalizer.withMembers((members) => work({ ...members, deployedVersion: () => Promise.resolve('0') }));
  const other = { ...cluster, finalizer: () => Promise.resolve({ ...finalizer, withMembers }) };
  await expect(finalizeCluster(other, unasked)).rejects.toMatchObject({ reasons: ['version-mismatch'] });
});

test('an unfinished run is refused, even one that began during the prompt', async () => {
  const world = await pending();
  const killedUpgrade = (): Promise<unknown> =>
    world
      .upgrade((event) => {
        if (event.kind === 'recorded') throw new Error('killed');
      })
      .catch(() => undefined);
  await expect(world.finalize(() => killedUpgrade().then(yes))).rejects.toMatchObject({
    reasons: ['under-way'],
  });
  await expect(world.finalize(unasked)).rejects.toMatchObject({ exitCode: 4, reasons: ['under-way'] });
  expect(await statusOf(await world.read())).toEqual({ state: 'none' });
});

test('a cluster that does not exist is refused', async () => {
  const cluster = { ...(await (await pending()).read()), situation: { kind: 'no-machines' } } as const;
  await expect(finalizeCluster(cluster, unasked)).rejects.toMatchObject({ reasons: ['no-cluster'] });
});

test('another holder of the lease is respected', async () => {
  const world = await pending();
  const { s3, place } = (await world.read()).records;
  await new S3Lease(s3, { ...place, name: 'lease.json' }, Date.now).acquire('ada', 60_000);
  await expect(world.finalize()).rejects.toMatchObject({ exitCode: 3, reasons: ['busy'] });
  expect(world.service.requests).toEqual([]);
});

test('a run that was planned before the finalization cannot begin after it', async () => {
  const world = await pending();
  const { runner, records, last } = await world.read();
  const { journal } = newRun(runner, records, { intent: 'rollback', release: 'old', after: last });
  await world.finalize();
  const first = { seq: 0 } as Parameters<typeof journal.append>[0];
  await expect(journal.append(first)).rejects.toMatchObject({ reasons: ['other-plan'] });
});

test.each(['before', 'after'])('a finalization that was killed %s the change is resumed', async (when) => {
  const world = await pending();
  await recordBegun(world, world.version);
  if (when === 'after') world.service.format = world.version;
  // The service may report a partly applied finalization as an unsafe setting, which must not block resuming it.
  world.service.unsafe = [arbiter];
  expect(await statusOf(await world.read())).toMatchObject({ state: 'unfinished', by: 'ada' });
  expect(await world.finalize()).toBe(0);
  expect([world.service.requests, await world.journal()]).toEqual([[world.version], ['begun', 'finished']]);
});

test('a request without an answer is repeated, but not while a member is unhealthy', async () => {
  const world = await pending();
  const { service } = world;
  const carryOut = service.onRequest;
  service.onRequest = (target) =>
    service.requests.length < 3 ? Promise.reject(new Error('reset')) : carryOut(target);
  expect([await world.finalize(), service.requests.length]).toEqual([0, 3]);
  service.format = 'older';
  service.onRequest = () => {
    service.fault = { healthy: false };
    return Promise.reject(new Error('reset'));
  };
  await expect(world.finalize()).rejects.toMatchObject({ exitCode: 3, reasons: ['finalization-unfinished'] });
  expect(service.requests.length).toBe(4);
});

test('an acknowledged change that the members do not report stays unfinished', async () => {
  const world = await pending();
  world.service.onRequest = () => Promise.resolve(done());
  await expect(world.finalize()).rejects.toMatchObject({ exitCode: 3, reasons: ['finalization-unfinished'] });
  expect(await world.journal()).toEqual(['begun']);
});

test('a service may ask for more time than the default', async () => {
  const world = await pending();
  const { clock } = world.session.opened.observationPorts;
  const [end, carryOut] = [clock.now() + 400_000, world.service.onRequest];
  world.service.deadlineMs = 3_600_000;
  world.service.onRequest = (target) =>
    clock.now() < end ? Promise.resolve({ kind: 'again', because: 'rewriting' }) : carryOut(target);
  expect(await world.finalize()).toBe(0);
});

test('each new stage of the work restarts the deadline', async () => {
  const world = await pending();
  const { clock } = world.session.opened.observationPorts;
  const [began, carryOut] = [clock.now(), world.service.onRequest];
  world.service.onRequest = (target) => {
    const node = Math.floor((clock.now() - began) / 200_000);
    return node < 3 ? Promise.resolve({ kind: 'again', because: `node ${String(node)}` }) : carryOut(target);
  };
  expect(await world.finalize()).toBe(0);
});

test('a refusal ends a new finalization, but not one that may have had an effect', async () => {
  const world = await pending();
  world.service.onRequest = () => Promise.resolve({ kind: 'refused', because: 'not authorized' });
  await expect(world.finalize()).rejects.toMatchObject({ exitCode: 4, reasons: ['call-refused'] });
  await recordBegun(world, world.version);
  await expect(world.finalize()).rejects.toMatchObject({ exitCode: 3, reasons: ['finalization-unfinished'] });
  expect(await world.journal()).toEqual(['begun', 'abandoned', 'begun']);
});

test('an unfinished finalization of a version that no member runs is closed', async () => {
  const world = await finalizableCluster();
  await recordBegun(world, '0');
  expect(await world.finalize(unasked)).toBe(0);
  expect([world.service.requests, await world.journal()]).toEqual([[], ['begun', 'abandoned']]);
});

const unfinished = { exitCode: 4, reasons: ['finalization-unfinished'] };

test('an unfinished finalization blocks a rollback that the service would allow', async () => {
  const world = await finalizableCluster();
  await recordBegun(world, await world.upgrade());
  Object.assign(world.scenario.rules, { wayBack: () => ({ kind: 'allowed' }) });
  await expect(rollBackCluster(await world.read())).rejects.toMatchObject(unfinished);
}, 30_000);

test('an unfinished finalization blocks another version, also where it is planned only after Terraform', async () => {
  const world = await pending();
  await recordBegun(world, world.version);
  const cluster = await aimedAt(world, '2');
  await expect(planCluster(cluster)).rejects.toMatchObject(unfinished);
  await expect(upgradeCluster(cluster)).rejects.toMatchObject(unfinished);
  const { target } = await cluster.forCommand('plan').preview();
  if (target === null) throw new Error('there is no target');
  const lockedOut = {
    ...cluster,
    check: () => Promise.resolve(null),
    prepare: () => Promise.resolve(target),
  };
  await expect(upgradeCluster(lockedOut)).rejects.toMatchObject(unfinished);
});

test('a plan that keeps the version warns of an unfinished finalization', async () => {
  const world = await pending();
  await recordBegun(world, world.version);
  expect(await planCluster(await aimedAt(world, '1'))).toMatchObject({ hasChanges: false });
  expect(world.lines).toContainEqual(expect.stringMatching(/^ {2}! .* finalize$/));
});
