import { expect, test } from 'vitest';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { observeCurrentRun } from '../state/current-run.js';
import { openLease } from '../state/lease.js';
import { createUpgradedCluster, interruptions, runUntil } from '../testing/unfinished-operations.js';

test.each([{ nodes: 5 }, { version: '4' }])(
  'an apply of %j during a killed run says that the definition differs, and does not advise itself',
  async (edit) => {
    const operator = await createUpgradedCluster(3, 5);
    await interruptions.upgrade(operator);
    operator.edit(edit);
    const { exitCode, next, said } = await operator.run('apply');
    expect(exitCode).toBe(4);
    expect(next).not.toBe('apply');
    expect(said).toMatch(/no process is executing it. The definition differs/);
  },
);

test.each([
  ['apply', 'its runner', /end its run: .*abort/],
  ['apply', 'grace', /stop it with Ctrl-C/],
  ['renew-certificates --reset-logins', 'its runner', /end its run: .*abort/],
  ['renew-certificates --reset-logins', 'grace', /stop it with Ctrl-C/],
])('%s names what frees a cluster whose lease %s holds', async (line, who, advice) => {
  const operator = await createUpgradedCluster();
  await interruptions.upgrade(operator);
  const records = recordsOf(operator.account.session);
  const holder = who === 'grace' ? who : ((await observeCurrentRun(records)).progress.runner?.by ?? '');
  const { world } = operator.scenario;
  await openLease(records, () => world.time.now).acquire(holder, 3_600_000);
  await world.lease.acquire(holder, 3_600_000);
  const { reasons, said } = await operator.run(line);
  expect(reasons).toEqual(['busy']);
  expect(said).toMatch(advice);
});

test('the plan after an aborted rollback names the nodes that the run may keep', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'rollback', 'retire-old');
  await operator.run('abort');
  expect((await operator.run('plan')).said).toMatch(
    /may replace fewer nodes .* has this release \(kv-\d, kv-\d\)/,
  );
  await operator.run('apply');
  operator.edit({ version: '3' });
  expect((await operator.run('plan')).said).not.toContain('fewer nodes');
});

test('a killed repair is called a repair, and is not said to be under way', async () => {
  const operator = await createUpgradedCluster();
  await interruptions.repair(operator);
  const { said } = await operator.run('status');
  expect(said).toMatch(/^unfinished \(repair\): repair to .* no process is executing it/m);
  expect(said).not.toMatch(/\bheal\b|under way/);
});
