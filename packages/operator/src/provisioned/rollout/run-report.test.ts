// @module-tag programs
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ports } from '@moult/rolling-upgrade';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { loadReport } from '../../rollout/report/load-report.js';
import type { Target } from '../../rollout/managed-cluster.js';
import { startRun } from '../../rollout/run-rollout.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import { toExitCode } from '../../testing/to-exit-code.js';
import { readProvisioned } from './provisioned-cluster.js';
import { createStackDeployment } from './stack-target.js';
import { admitStep } from '../../testing/run-commands.js';

/** Upgrades simulated nodes with the report of a provisioned cluster, whose own account shows no nodes. */
async function upgrade(changePorts: (ports: Ports) => Ports, terraform: 'now' | 'earlier' = 'now') {
  const { session: plain } = recordedSession();
  const said: string[] = [];
  const release = { ...plain.release, package: { name: '@moult/infra-v1', version: '0.1.0' } };
  const session = { ...plain, release, report: 'on', say: (line: string) => void said.push(line) } as const;
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const planned = {
    kind: 'planned',
    plan: await scenario.mustPlan('upgrade', '2'),
    seen: await scenario.observe(),
  } as const;
  const changes = [
    { address: 'aws_launch_template.machine', type: 'aws_launch_template', action: 'update' },
    { address: 'aws_ebs_volume.data', type: 'aws_ebs_volume', action: 'noop' },
  ] as const;
  const { plan } = planned;
  const target: Target = {
    observe: async () => ({ release: plan, observation: await scenario.observe(), rules: scenario.rules }),
    checkPlan: () => Promise.resolve(),
    advise: () => Promise.resolve({ sentences: [], next: undefined }),
    origin: () => Promise.resolve({ from: { release: 'infra-v0', imageId: 'ami-1' } }),
    deployment: {
      ...createStackDeployment(admitStep(session), {
        description,
        ...(terraform === 'now'
          ? { before: { ...description, release: 'infra-v0', imageId: 'ami-1' }, changes }
          : { before: { ...description, release: plan.release, imageId: plan.image.id } }),
      }),
      execute: (_run, _plan, work) => work({ ports: changePorts(scenario.hands().ports), writer: undefined }),
      recheck: () => Promise.resolve({ target, pending: [] }),
      finish: () => Promise.resolve(),
    },
  };
  const cluster = await readProvisioned(session);
  const code = await toExitCode(
    session,
    startRun(cluster.forCommand('upgrade'), { target, planned, last: cluster.last }),
  );
  return { code, said, reports: join(session.folder, 'reports') };
}

async function readReport(reports: string) {
  const [run = ''] = await readdir(reports);
  const parsed = await loadReport(join(reports, run, 'report.json'));
  if (parsed.kind !== 'report') throw new Error(parsed.because);
  return parsed.report;
}

test('after a command that applied Terraform and was refused, the report starts from the image that the nodes ran', async () => {
  const { changed, observed } = await readReport((await upgrade((ports) => ports, 'earlier')).reports);
  expect(changed).toMatchObject({
    release: { from: 'infra-v0' },
    image: { from: { id: 'ami-1' } },
    terraform: null,
  });
  expect(observed?.images).toMatchObject(Array(3).fill({ before: 'ami-1', after: 'ami-2' }));
});

test('a report has the applied changes, and the nodes as the plan and the final check saw them', async () => {
  const { code, said, reports } = await upgrade((ports) => ports);
  expect([code, said.at(-1)]).toEqual([0, expect.stringMatching(/^report: /)]);
  const { changed, nodes } = await readReport(reports);
  expect(changed.terraform).toEqual([{ address: 'aws_launch_template.machine', action: 'update' }]);
  expect(changed.release.from).toBe('infra-v0');
  const ids = nodes.flatMap(({ instance }) => [instance.before, instance.after]);
  expect(new Set(ids.filter((id) => id !== null)).size).toBe(6);
});

test('a command that added nothing to the journal writes no report', async () => {
  const acquire = () => Promise.resolve({ kind: 'taken', by: 'another runner', until: 0 } as const);
  const { code, said } = await upgrade((ports) => ({ ...ports, lease: { ...ports.lease, acquire } }));
  expect(code).toBe(3);
  expect(said.filter((line) => line.includes('report'))).toEqual([]);
});

test('report.json has the images and the test writes of the run', async () => {
  const { reports } = await upgrade((ports) => ports);
  const [run = ''] = await readdir(reports);
  expect(await readdir(join(reports, run))).not.toContain('report.observed.json');
  expect(JSON.parse(await readFile(join(reports, run, 'report.json'), 'utf8'))).toHaveProperty('observed');
});
