import type { Held, Lease, LeaseAnswer } from '@moult/rolling-upgrade/internal';
import { deepEqual, equal, fail, ok } from 'node:assert/strict';
import type { Rule } from './rule.js';

/** A lease store, and the clock that it shares with its users. */
export interface LeaseWorld {
  /** Creates one process's client of the lease. */
  readonly lease: () => Lease;
  readonly pass: (ms: number) => void | Promise<void>;
  readonly now: () => number;
}

/** The lease from an answer that granted it. Fails otherwise. */
export function heldIn(answer: LeaseAnswer): Held {
  return answer.kind === 'held' ? answer.held : fail(`the lease is held by ${answer.by}`);
}

/** The other holder from an answer that denied the lease. Fails otherwise. */
function takenBy(answer: LeaseAnswer): string {
  return answer.kind === 'taken' ? answer.by : fail('the lease was granted');
}

/** The contract tests of a lease, which also run against the engine's in-memory one. `ms` is the lease duration. */
export function leaseRules(make: () => Promise<LeaseWorld>, ms: number): readonly Rule[] {
  const rule = (name: string, holds: (world: LeaseWorld) => Promise<void>): Rule => ({
    name,
    run: async () => holds(await make()),
  });
  return [
    rule('a free lease is granted to one holder at a time', async ({ lease, now }) => {
      const held = heldIn(await lease().acquire('a', ms));
      equal(held.holder, 'a');
      equal(held.epoch, 1);
      ok(held.until - now() <= ms);
      equal(takenBy(await lease().acquire('b', ms)), 'a');
    }),
    rule('a holder that goes on renewing keeps it', async ({ lease, pass }) => {
      let held = heldIn(await lease().acquire('a', ms));
      for (let turn = 0; turn < 3; turn += 1) {
        await pass(ms / 2);
        held = heldIn(await lease().renew(held, ms));
      }
      equal(held.epoch, 1);
      deepEqual(heldIn(await lease().check(held)), held);
      equal(takenBy(await lease().acquire('b', ms)), 'a');
    }),
    rule(
      'an expired lease passes to the next holder with a higher epoch, and the old holder detects the loss',
      async (world) => {
        const { lease, pass } = world;
        const old = heldIn(await lease().acquire('a', ms));
        await pass(ms + 5_000);
        takenBy(await lease().check(old));
        const held = heldIn(await lease().acquire('b', ms));
        equal(held.epoch, 2);
        equal(takenBy(await lease().check(old)), 'b');
        equal(takenBy(await lease().renew(old, ms)), 'b');
        await lease().release(old);
        deepEqual(heldIn(await lease().check(held)), held);
      },
    ),
    rule('a released lease can be acquired at once, with a higher epoch', async ({ lease }) => {
      const old = heldIn(await lease().acquire('a', ms));
      await lease().release(old);
      takenBy(await lease().check(old));
      equal(heldIn(await lease().acquire('b', ms)).epoch, 2);
    }),
  ];
}
