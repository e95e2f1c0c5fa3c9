import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { onAbort } from '../messages/interrupts.js';
import type { FailingAccount } from '../testing/failing-account.js';
import { createAccount, newest, nodes, positions, readNext } from '../testing/recovery-setup.js';
import { restore } from '../testing/backup-commands.js';

const faults: Record<string, (account: FailingAccount, interrupt: () => void) => void> = {
  'an interrupt': (_, interrupt) => interrupt(),
  'a terminated instance': (account) => account.shutDown('consul-1', 'terminated'),
  'a stopped instance and an interrupt': (account, interrupt) => {
    account.shutDown('consul-3', 'stopped');
    interrupt();
  },
  'a reboot of every instance': (account) => {
    for (const node of nodes) account.reboot(node);
  },
};

/** Runs a command with a fault at one step, and then only what `next:` says. */
async function followAdvice(command: string, fault: string, point: number): Promise<void> {
  const account = await (command === 'restore' ? createAccount(9, 9, 9) : createAccount(9, null, null));
  let next: string | undefined = command;
  for (let count = 0; next !== undefined; count += 1) {
    const where = `step ${String(point)}: ${account.steps.join(', ')}`;
    expect(count, where).toBeLessThan(2);
    expect(next, where).toMatch(/^restore/);
    const stopping = new AbortController();
    account.onStep = () => account.steps.length !== point || faults[fault]?.(account, () => stopping.abort());
    const session = { ...account.session, interrupts: onAbort(stopping.signal) };
    await restore(session, { ...newest, fromSurvivor: next.endsWith('survivor') }).catch((error: unknown) => {
      if (!stopping.signal.aborted || error instanceof CommandFailed) throw error;
    });
    next = await readNext(account);
  }
  const running = account.machines.filter(({ state }) => state !== 'terminated');
  expect(account.hadTwoClusters).toBe(false);
  expect(running.map(({ isServing, startsAtBoot }) => isServing && startsAtBoot)).toEqual([true, true, true]);
  expect(positions(account), `step ${String(point)}`).toEqual(command === 'restore' ? [5, 5, 5] : [9, 9, 9]);
  expect(account.steps.length).toBeGreaterThanOrEqual(point);
}

const stepCounts = { restore: 19, 'restore --from-survivor': 22 };
const cases = Object.entries(stepCounts).flatMap(([command, length]) =>
  Object.keys(faults).flatMap((fault) =>
    Array.from({ length }, (_, at) => [command, fault, at + 1] as const),
  ),
);

// The first three steps of a restore only verify the backup, and an interrupt there cancels it.
test.each(
  cases.filter(
    ([command, fault, point]) => command !== 'restore' || !fault.includes('interrupt') || point > 3,
  ),
)('the advice finishes %s after %s at step %i, and never leaves two clusters', (command, fault, point) =>
  followAdvice(command, fault, point),
);
