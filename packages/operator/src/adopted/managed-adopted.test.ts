import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseReport, type RunReport } from '@moult/report';
import { expect, test } from 'vitest';
import { controlRun } from '../rollout/control-run.js';
import type { Runner } from '../rollout/managed-cluster.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { clusterStatus } from '../rollout/status.js';
import { type AdoptedScenario, adoptedScenario } from '../testing/adopted-scenario.js';
import { adoptedTarget } from './adopted-target.js';
import { readManagedAdopted } from './managed-adopted.js';

async function upgrade({ scenario, session }: AdoptedScenario, onEvent?: Runner['onEvent']): Promise<number> {
  const { image, serviceVersion } = await scenario.mustPlan('upgrade', '2');
  const cluster = await readManagedAdopted(session);
  const { last } = cluster;
  const target = adoptedTarget(session, { image, serviceVersion });
  const planned = await planRollout(target, { intent: 'upgrade', last });
  if (planned.kind !== 'planned') throw new Error('nothing was planned');
  return startRun({ ...cluster, runner: { ...cluster.runner, onEvent } }, { target, planned, last });
}

async function reportOf({ session }: AdoptedScenario): Promise<RunReport> {
  const reports = join(session.account.folder, 'kv/reports');
  const [run = '', ...others] = await readdir(reports);
  expect(others).toEqual([]);
  const parsed = parseReport(await readFile(join(reports, run, 'report.json'), 'utf8'));
  if (parsed.kind !== 'report') throw new Error(parsed.because);
  return parsed.report;
}

const finalCheck = ({ checks }: RunReport) =>
  checks.find(({ name }) => name.includes('nothing is left to do'))?.held;

test('an upgrade of an adopted cluster ends with the convergence check and a report', async () => {
  const world = await adoptedScenario('');
  expect(await upgrade(world)).toBe(0);
  expect(world.lines.slice(-2)).toEqual(['done: nothing is left to do.', expect.stringMatching(/^report: /)]);
  const report = await reportOf(world);
  expect(finalCheck(report)).toBe('yes');
  expect(report.changed).toMatchObject({
    image: { from: { id: 'ami-1' }, to: { id: 'ami-2' } },
    terraform: [],
  });
  for (const { instance, version } of report.nodes) {
    expect(instance.after).toBe(instance.before);
    expect(version.after).not.toBe(version.before);
  }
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
  const wish = () => (stopped.length > 0 ? 'now' : 'none');
  const account = { ...session.account, interrupts: { ...session.account.interrupts, wish } } as const;
  expect(await upgrade({ ...world, session: { ...session, account } })).toBe(130);
  const situations: string[] = [];
  await clusterStatus(await readManagedAdopted(session), ({ situation }) => situations.push(situation));
  expect(situations).toEqual(['under-way']);

  expect(await controlRun(await readManagedAdopted(session), { kind: 'resume', because: 'test' })).toBe(0);
  const report = await reportOf(world);
  expect(finalCheck(report)).toBe('yes');
  expect(report.changed.image.from).toMatchObject({ id: 'ami-1' });
});
