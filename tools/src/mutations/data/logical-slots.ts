import type { DataInvariant, Mutation } from '../mutation.js';

/** Returns a builder of mutations in one file, which one test file kills. Both paths lack their extension. */
function target(
  file: string,
  tests = file,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({
    rule,
    file: `${file}.ts`,
    find,
    put,
    test: [`${tests}.test.ts`, test],
  });
}

const [operator, probe] = ['packages/operator/src', 'packages/postgres-probe/src'];
const inSettings = (file: string): ReturnType<typeof target> =>
  target(`${probe}/settings/${file}`, `${probe}/settings/cluster-settings`);
const inOperator = (file: string): ReturnType<typeof target> =>
  target(`${operator}/${file}`, `${operator}/rollout/state-at-risk`);
const inKeeper = (file: string): ReturnType<typeof target> =>
  target(`${probe}/${file}`, `${probe}/slots/slot-keeper`);
const inObserver = (file: string): ReturnType<typeof target> =>
  target(`${probe}/${file}`, `${probe}/slots/observe-slots`);
const restarts = target(`${probe}/settings/restart-order`);
const copy = target(`${probe}/slots/judge-copy`);
const steps = target(`${operator}/commands/apply/settings-restarts`, `${operator}/locate/cluster-settings`);

/** Invariants of cluster-wide settings and of logical replication slots. */
export const logicalSlotInvariants: readonly DataInvariant[] = [
  {
    id: 'settings-order',
    rules: [
      restarts('limits fall on the primary first', '!mustWait(name)', 'true', 'order of'),
      inSettings('unfit-settings')('limits stay above their use', '< used', '< 0', 'below its use'),
      inSettings('unfit-settings')(
        'an override is refused',
        '?.overriddenBy === source',
        '?.overriddenBy === undefined',
        'overridden on any',
      ),
      inSettings('try-settings')(
        'an invalid value is refused',
        'if (messages.length > 0)',
        'if (messages.length > 0) return []; if (false)',
        'program rejects',
      ),
    ],
    callSites: [
      steps('restarts need health', 'healthy.length === stack.nodes.length', 'true', 'healthy'),
      inSettings('cluster-settings')(
        'values are tried',
        'await tryOnPrimary(connection, cluster, wanted)',
        '[]',
        'program rejects',
      ),
    ],
  },
  {
    id: 'usable-slot',
    rules: [
      copy('a copy needs its WAL', 'judgeWal(copy.restart, succession) ??', '', 'must first fetch'),
      copy(
        'a copy needs its snapshot',
        'judgeSnapshot(slot, copy.restart, succession) ??',
        '',
        'needs the snapshot',
      ),
      copy('a copy needs feedback', '|| precedes(copy.catalogXmin, protectedXmin)', '', 'must protect'),
      copy(
        'a copy needs its catalog rows',
        'precedes(copy.catalogXmin, slot.catalogXmin)',
        'false',
        'older catalog rows',
      ),
      inKeeper('slots/slot-keeper')(
        'only an accepted loss ends the wait',
        'acceptsLoss(name) && now()',
        'now()',
        'however long',
      ),
    ],
    callSites: [
      inKeeper('slots/slot-keeper')(
        'consumers are disconnected',
        'await this.#options.copies.prepareStop(handover.from, limits);',
        '',
        'keep the old primary',
      ),
      inKeeper('driver/driver')(
        'a switchover waits',
        'if (delay != null) return delay;',
        '',
        'requests no switchover',
      ),
      inKeeper('service/index')(
        'created and adopted clusters wait',
        'slotKeeper: new SlotKeeper(',
        'unused: new SlotKeeper(',
        'requests no switchover',
      ),
      target(`${operator}/adopted/adopted-target`, `${operator}/adopted/state-at-risk`)(
        'an adopted upgrade waits',
        'mayLose(name, plan, session.acceptedLosses)',
        'true',
        'an upgrade of an adopted cluster',
      ),
      inOperator('provisioned/rollout/open-run')(
        'an upgrade waits',
        'mayLose(name, what.plan, session.acceptedLosses)',
        'true',
        'until every loss',
      ),
    ],
  },
  {
    id: 'accepted-loss',
    rules: [
      inOperator('rollout/state-at-risk')(
        'each loss is named',
        '!isAccepted(one, accepted));',
        'accepted.length === 0);',
        'until every loss',
      ),
      inOperator('rollout/state-at-risk')(
        'a repair only warns',
        'if (plan !== null && !isPlannedChange(plan)) return discarded;',
        '',
        'failed node',
      ),
      inSettings('unfit-settings')(
        'a declaration replaces no slot',
        '|| matchesDeclaration(slot, wanted)',
        '|| true',
        'would replace',
      ),
      inSettings('cluster-settings')(
        'slots are declared first',
        'if (slots.kept.length > 0) return declare(slots.kept);',
        '',
        'before the restarts',
      ),
      inSettings('slot-changes')(
        'false drops a slot',
        'wanted[name] === false &&',
        'false &&',
        'only by false',
      ),
    ],
    callSites: [
      inOperator('commands/apply/settings-change')(
        'a rollback drops no slot',
        'keepSlots(given) : given',
        'given : given',
        'keeps its successor',
      ),
      inObserver('driver/observe')(
        'an observation has the slots at risk',
        '...slots, alerts:',
        'alerts:',
        'does not copy',
      ),
      inOperator('rollout/plan-rollout')(
        'a rollout is refused',
        'refuseLoss(listLost(atRisk, planned, request), request.acceptedLosses);',
        '',
        'until every loss',
      ),
      inOperator('commands/renew-certificates/run')(
        'a rotation is refused',
        ', replacesLater: true',
        '',
        'a rotation',
      ),
      inOperator('rollout/switchover/switch-over')(
        'a switchover is refused',
        'refuseLoss(selectLost(seen.atRisk ?? [], null), acceptedLosses);',
        '',
        'a switchover',
      ),
      target(`${operator}/adopted/move-one-by-one`)(
        'a move of data is refused',
        'refuseLoss(selectLost(seen.atRisk ?? [], null), turns.acceptedLosses);',
        '',
        'state at risk',
      ),
      inOperator('locate/cluster-settings')(
        'settings are refused',
        'refuseLoss(atRisk, session.acceptedLosses);',
        '',
        'a cluster setting',
      ),
      inOperator('commands/apply/settings-restarts')(
        'a restart is refused',
        'refuseLoss(atRisk, leased.session.acceptedLosses);',
        '',
        'a cluster setting',
      ),
    ],
  },
];
