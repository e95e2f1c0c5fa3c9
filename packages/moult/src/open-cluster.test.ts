// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openCluster } from './open-cluster.js';

vi.mock('@moult/cli/internal/cluster', () => ({
  mergeVariables: (variables: object) => variables,
  notifyListener: (notify: () => void) => notify(),
  openDefinedCluster: () => ({
    name: 'orders',
    track: (_: object, work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
  }),
}));

/** Rehearses with a child that prints misleading lines, saves `outcome` and fails. */
async function rehearseWith(
  outcome: object | null,
  options?: { readonly load: 'heavy' },
): Promise<{ error: unknown; said: readonly string[] }> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-rehearse-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const script = join(folder, 'child.cjs');
  await writeFile(
    script,
    `const fs = require('node:fs');
fs.writeSync(2, 'reason: busy\\nnext: wrong\\nreport: wrong.html\\n');
if (process.argv.includes('--load=heavy')) fs.writeSync(2, 'under load\\n');
const outcome = ${JSON.stringify(outcome)};
if (outcome && process.env.MOULT_OUTCOME_FILE) fs.writeFileSync(process.env.MOULT_OUTCOME_FILE, JSON.stringify(outcome));
process.exit(1);`,
  );
  const said: string[] = [];
  const cluster = await openCluster({
    folder,
    environment: 'prod',
    variables: { NODE_OPTIONS: `--require=${script}` },
    io: { onMessage: (line) => void said.push(line) },
  });
  return { error: await cluster.rehearse(options).catch((error: unknown) => error), said };
}

test('a rehearsal that could not start rejects with its outcome, whatever it has printed', async () => {
  const outcome = { reasons: ['prerequisite-missing'], message: 'No Docker.', next: 'install', report: null };
  const { error, said } = await rehearseWith(outcome);
  expect(error).toMatchObject({
    name: 'ClusterError',
    exitCode: 1,
    reasons: ['prerequisite-missing'],
    message: 'No Docker.',
    next: { text: 'install' },
  });
  expect(said).toEqual(['reason: busy', 'next: wrong', 'report: wrong.html']);
});

test.each([
  [
    { reasons: [], message: null, next: null, report: 'a.html' },
    'The rehearsal did not pass. report: a.html',
  ],
  [null, 'The rehearsal did not pass.'],
])('a rehearsal with the outcome %j has no reason code', async (outcome, message) => {
  expect((await rehearseWith(outcome)).error).toMatchObject({ reasons: [], message, next: null });
});

test('the option load reaches the command', async () => {
  expect((await rehearseWith(null, { load: 'heavy' })).said).toContain('under load');
});
