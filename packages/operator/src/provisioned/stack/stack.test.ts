// @module-tag programs
import { type Owner, thisProcess } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { recordsLocation } from '../session/cluster-session.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { applyStack } from '../rollout/apply-stack.js';
import { Stack } from './stack.js';
import { type HeldLock, noteOwner } from './terraform-owner.js';
import { withClusterLease, workspaceOf } from './with-cluster-lease.js';
import { admitStep } from '../../testing/run-commands.js';

const running = thisProcess();
/** An earlier process with the same PID. */
const exited: Owner = { ...running, started: '1' };

/** Plans while the state is locked with `lock-1`. `lock` is the lock that an earlier run recorded as its own. */
async function planWhileLocked(lock: HeldLock | null) {
  const { session, folder, commands } = fakeTerraform(recordedSession().session, { lockId: 'lock-1' });
  await noteOwner(session.clients.s3, recordsLocation(session), { holder: 'grace', processes: [], lock });
  const planned = withClusterLease(admitStep(session), async (leased) => {
    await using stack = await Stack.open(workspaceOf(leased), folder);
    return await stack.plan();
  });
  const error = await planned.then(
    () => null,
    (reason: unknown) => reason,
  );
  return { error, commands: commands() };
}

test('the state lock of a Terraform process that has exited is removed', async () => {
  expect(await planWhileLocked({ id: 'lock-1', by: exited })).toEqual({
    error: null,
    commands: ['init', 'plan', 'force-unlock', 'plan'],
  });
});

test.each<[string, HeldLock | null]>([
  ['no run has recorded', null],
  ['a running process holds', { id: 'lock-1', by: running }],
  ['a process on another host holds', { id: 'lock-1', by: { ...exited, host: 'another-host' } }],
  ['is newer than the recorded one', { id: 'lock-0', by: exited }],
])('a state lock is not removed: one that %s', async (_, lock) => {
  expect(await planWhileLocked(lock)).toMatchObject({ error: { exitCode: 3 }, commands: ['init', 'plan'] });
});

test('Terraform is not started after the lease was lost', async () => {
  const { session, folder, commands } = fakeTerraform(recordedSession().session);
  const lost = new Error('the lease was lost');
  const signals = { leave: session.interrupts.first, stop: session.interrupts.second };
  await expect(
    Stack.open(
      workspaceOf({ session: admitStep(session), signals, still: () => Promise.reject(lost) }),
      folder,
    ),
  ).rejects.toBe(lost);
  expect(commands()).toEqual([]);
});

test('the session is told the changes of a plan after it is applied', async () => {
  const change = { type: 'aws_launch_template', action: 'update' } as const;
  const { session, commands } = fakeTerraform(recordedSession().session, { changes: [change] });
  const told: unknown[] = [];
  const onApplied = (changes: unknown): void => void told.push({ changes, after: commands().at(-1) });
  await applyStack(admitStep({ ...session, onApplied }));
  expect(told).toMatchObject([{ changes: [change], after: 'apply' }]);
});
