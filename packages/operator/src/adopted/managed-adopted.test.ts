import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { renderHtml } from '@moult/report';
import type { RunReport } from '@moult/report/internal';
import type { ServiceDefinition } from '@moult/service';
import { expect, test } from 'vitest';
import { loadReport } from '../rollout/report/load-report.js';
import { controlRun } from '../rollout/control-run.js';
import { journalOf } from '../state/current-run.js';
import type { Runner } from '../rollout/managed-cluster.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { recoveryCommand } from '../rollout/recovery-command.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { startRun } from '../rollout/run-rollout.js';
import { printClusterStatus } from '../rollout/status.js';
import { type AdoptedScenario, adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { toExitCode } from '../testing/to-exit-code.js';
import { readManagedAdopted } from './managed-adopted.js';
import { runRecordsOf } from './with-adopted-lease.js';
import { adoptedTarget } from './adopted-target.js';

async function upgrade({ scenario, session }: AdoptedScenario, onEvent?: Runner['onEvent']): Promise<number> {
  const { image, serviceVersion } = await scenario.mustPlan('upgrade', '2');
  const cluster = await managedOf(session);
  const { last } = cluster;
  const target = adoptedTarget(session, { image, serviceVersion });
  const planned = await planRollout(target, { intent: 'upgrade', last });
  if (planned.kind !== 'planned') throw new Error('nothing was planned');
  const assigned = { ...cluster, runner: { ...cluster.runner, onEvent } }.forCommand('upgrade');
  return toExitCode(cluster.runner, startRun(assigned, { target, planned, last }));
}

/** The report of the run with this intent. */
async function reportOf({ session }: AdoptedScenario, intent = 'upgrade'): Promise<RunReport> {
  const reports = join(session.account.folder, 'kv/reports');
  for (const run of await readdir(reports)) {
    const [first] = await journalOf(runRecordsOf(session.account, session.cluster), run).read(0);
    if (first?.fact.kind !== 'plan-accepted' || first.fact.plan.intent !== intent) continue;
    const parsed = await loadReport(join(reports, run, 'report.json'));
    if (parsed.kind === 'report') return parsed.report;
  }
  throw new Error(`the ${intent} has no report`);
}

const finalCheck = ({ checks }: RunReport) =>
  checks.find(({ name }) => name.includes('no pending changes'))?.held;

test('an upgrade of an adopted cluster ends with the convergence check and a report', async () => {
  const world = await adoptedScenario('');
  expect(await upgrade(world)).toBe(0);
  expect(world.lines.slice(-2)).toEqual(['done: nothing is left to do.', expect.stringMatching(/^report: /)]);
  const report = await reportOf(world);
  expect(finalCheck(report)).toBe('yes');
  expect(report.verdict).toMatchObject({ kind: 'passed' });
  expect(report.changed).toMatchObject({
    image: { from: { id: 'ami-1' }, to: { id: 'ami-2' } },
    terraform: [],
  });
  for (const { instance, version } of report.nodes) {
    expect(instance.after).toBe(instance.before);
    expect(version.after).not.toBe(version.before);
  }
});

test('status of an adopted cluster uses the service’s terms', async () => {
  const { session, lines } = await adoptedScenario('');
  const roleNames = { leader: 'primary', follower: 'standby' };
  const load = () => Promise.resolve({ adoption: {}, roleNames } as ServiceDefinition);
  const account = { ...session.account, services: [{ name: 'etcd', load }] };
  const cluster = await managedOf({ ...session, account, opened: { ...session.opened, roleNames } });
  expect(cluster.runner.roleNames).toEqual(roleNames);
  await printClusterStatus(cluster.forCommand('read'));
  expect(lines.filter((line) => line.includes(', primary'))).toHaveLength(2);
  expect(lines.join('\n')).not.toMatch(/leader|voter|term \d/);
});

test('a cluster that does not run the planned version after the run has not converged', async () => {
  const world = await adoptedScenario('');
  const { versions } = world.scenario.world.service;
  const upgraded = upgrade(world, (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'finished')
      versions.set('ami-2', versions.get('ami-1') ?? '');
  });
  await expect(upgraded).rejects.toMatchObject({ exitCode: 3, reasons: ['not-converged'] });
  expect(finalCheck(await reportOf(world))).toBe('no');
});

test('a resumed run is verified too, and its report keeps the state from before the first part', async () => {
  const world = await adoptedScenario('');
  const { session, stopped } = world;
  const readStopRequest = () => (stopped.length > 0 ? 'now' : 'none');
  const account = {
    ...session.account,
    interrupts: { ...session.account.interrupts, readStopRequest },
  } as const;
  expect(await upgrade({ ...world, session: { ...session, account } })).toBe(130);
  expect(await printClusterStatus((await managedOf(session)).forCommand('read'))).toMatchObject({
    situation: 'under-way',
  });

  await controlRun(await managedOf(session), { kind: 'resume', because: 'test' });
  const report = await reportOf(world);
  expect(finalCheck(report)).toBe('yes');
  expect(report.changed.image.from).toMatchObject({ id: 'ami-1' });
});

test.each([
  ['kept', 2],
  ['lost', 1],
])(
  'an interrupted run reports the images and test writes that were observed: first report %s',
  async (first, parts) => {
    const world = await adoptedScenario('');
    const writer = () => Promise.resolve({ write: () => Promise.resolve(), delete: () => Promise.resolve() });
    const session = { ...world.session, opened: { ...world.session.opened, writer } };
    const readStopRequest = () => (world.stopped.length > 0 ? 'safe-point' : 'none');
    const account = {
      ...session.account,
      interrupts: { ...session.account.interrupts, readStopRequest },
    } as const;
    await upgrade({ ...world, session: { ...session, account } });
    expect((await reportOf(world)).observed?.images.map(({ after }) => after)).toEqual([
      'ami-2',
      'ami-1',
      'ami-1',
    ]);
    if (first === 'lost') await rm(join(account.folder, 'kv/reports'), { recursive: true });

    await controlRun(await managedOf(session), { kind: 'resume', because: 'test' });
    const report = await reportOf(world);
    expect(report.changed.image.from?.id).toBe('ami-1');
    expect(report.observed).toMatchObject({
      images: Array(3).fill({ before: 'ami-1', after: 'ami-2' }),
      testWrites: Array(parts).fill({ failed: 0 }),
    });
    expect(renderHtml(report)).toMatch(/Longest gap in test writes.*Test writes/s);
  },
);

/** From now on, every node reports a full data disk. */
function fillDisks({ session: { opened } }: AdoptedScenario): void {
  const { eyes } = opened.observationPorts;
  const guests = eyes.guests.bind(eyes);
  eyes.guests = async (...args) =>
    (await guests(...args)).map((guest) =>
      guest.answer.kind === 'answered'
        ? { ...guest, answer: { ...guest.answer, disks: { data: { bytes: 8e9, freeBytes: 1e6 } } } }
        : guest,
    );
}

test('a rollback converges although the data disks are full', async () => {
  const world = await adoptedScenario('');
  world.scenario.rules.wayBack = () => ({ kind: 'allowed' });
  await upgrade(world);
  fillDisks(world);
  await rollBackCluster(await managedOf(world.session));
  expect((await reportOf(world, 'rollback')).verdict).toMatchObject({ kind: 'passed' });
});

test('a refusal of the final check does not claim that nothing was changed', async () => {
  const world = await adoptedScenario('');
  const upgraded = upgrade(world, (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'finished') fillDisks(world);
  });
  await expect(upgraded).rejects.toMatchObject({
    exitCode: 3,
    reasons: expect.arrayContaining(['not-converged', 'disk-full']) as unknown,
  });
});

test('a rollback updates the report of the run that it aborts', async () => {
  const world = await adoptedScenario('');
  world.scenario.world.service.sickImages.add('ami-2');
  expect(await upgrade(world)).toBe(3);
  const halted = await reportOf(world);
  await rollBackCluster(await managedOf(world.session));
  expect([halted.verdict, (await reportOf(world)).verdict].map((verdict) => JSON.stringify(verdict))).toEqual(
    [expect.stringContaining('halted'), expect.stringContaining('aborted')],
  );
});

test('the nodes that an aborted rollback left out are restored by repeating it', async () => {
  const { context } = await managedOf((await adoptedScenario('')).session);
  expect(recoveryCommand({ intent: 'rollback', release: 'ami-1' }, context).command).toBe('rollback');
});

test('status prints the last run before it needs the nodes', async () => {
  const { session, lines } = await adoptedScenario('');
  const cluster = await readManagedAdopted(session, () => Promise.reject(new Error('no SSH key')));
  await expect(printClusterStatus(cluster.forCommand('read'))).rejects.toThrow('no SSH key');
  expect(lines).toEqual(['no run is on record here']);
});
