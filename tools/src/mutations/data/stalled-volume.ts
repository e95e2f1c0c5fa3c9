import type { DataInvariant } from '../mutation.js';

const folder = 'images/guest/cluster/volume';
const [watch, fence, decision] = [
  `${folder}/watch-volume`,
  `${folder}/fence.sh`,
  `${folder}/stalled_leader.py`,
];
const watchTest = 'images/guest/src/watch-volume.test.ts';
const decisionTest = ['images/guest/src/stalled-leader.test.ts', 'the decision for a leader'] as const;
const statusTest = 'packages/operator/src/rollout/diagnosis/stalled-volumes.test.ts';

function createHookMutation(service: string, rule: string, find: string, put: string) {
  const test = [`images/${service}/src/fence-hook.test.ts`, 'the decision for'] as const;
  return { rule, file: `images/${service}/cluster/fence/fence-hook`, find, put, test };
}

/** Invariants of the fence for a leader whose data volume has stalled. */
export const stalledVolumeInvariants: readonly DataInvariant[] = [
  {
    id: 'fence-needs-successor',
    rules: [
      {
        rule: 'the others form a majority',
        file: decision,
        find: '2 * len(ready) <= len(peers) + 1',
        put: '2 * len(ready) < len(peers) + 1',
        test: decisionTest,
      },
      {
        rule: 'one of the others may lead',
        file: decision,
        find: 'not any(peer.may_lead for peer in ready)',
        put: 'False',
        test: decisionTest,
      },
      {
        rule: 'a busy volume has not stalled',
        file: watch,
        find: '[ $((sectors - sectors_before)) -lt "$busy_sectors" ]',
        put: 'true',
        test: [watchTest, 'is busy, not stalled'],
      },
      {
        rule: 'a short stall is not fenced',
        file: fence,
        find: '[ "$stalled_seconds" -ge "$fence_seconds" ]',
        put: 'true',
        test: [watchTest, 'not for a shorter freeze'],
      },
      {
        rule: 'a write that has just finished prevents the fence',
        file: fence,
        find: '[ ! -s "$run/result" ]',
        put: 'true',
        test: [watchTest, 'finishes during the decision'],
      },
      {
        rule: 'only a steady volume counts as working',
        file: fence,
        find: '[ "$quick_writes" -lt "$steady_writes" ]',
        put: 'false',
        test: [watchTest, 'last five writes'],
      },
      {
        rule: 'a member that was fenced does not count for a while',
        file: fence,
        find: 'probation_left=$probation_ticks',
        put: ':',
        test: [watchTest, 'for ten minutes'],
      },
      {
        rule: "the fence outlasts the old leader's processes",
        file: fence,
        find: '! has_fenced_process',
        put: 'true',
        test: [watchTest, 'until the old processes have ended'],
      },
      createHookMutation('postgres', 'only a synchronous standby may lead', 'is_synchronous and not', 'not'),
      createHookMutation('postgres', 'a paused Patroni promotes no standby', "status.get('pause')", 'False'),
      createHookMutation(
        'postgres',
        'a standby that does not stream confirms no commits',
        'not is_replicating',
        'False',
      ),
      {
        rule: 'only a refused connection signals a working volume',
        file: decision,
        find: 'isinstance(error, ConnectionRefusedError)\n    return False',
        put: 'True\n    return True',
        test: [decisionTest[0], 'signals a working volume'],
      },
      {
        rule: 'the signal of a working volume expires',
        file: fence,
        find: '1022 timeout 8s',
        put: '1022',
        test: [watchTest, 'last five writes'],
      },
      createHookMutation('mongodb', 'a member without a vote does not count', "one['votes'] > 0", 'True'),
    ],
    callSites: [
      {
        rule: "the peers' volumes are tested",
        file: decision,
        find: 'not has_working_volume(address)',
        put: 'False',
        test: decisionTest,
      },
      {
        rule: "the hook's decision is obeyed",
        file: fence,
        find: '[ "$decision" = due ]',
        put: 'true',
        test: [watchTest, 'only the consent of the hook'],
      },
      createHookMutation('postgres', 'a standby is not fenced', 'not is_primary(cluster)', 'False'),
      createHookMutation('mongodb', 'a secondary is not fenced', "not own['isWritablePrimary']", 'False'),
      {
        rule: 'an upgrade asks every instance before it stops a member',
        file: 'packages/rolling-upgrade/src/decide/queried-nodes.ts',
        find: 'if (isAboutToStop(plan, progress))',
        put: 'if (false)',
        test: ['packages/rolling-upgrade/src/proof/stalled-volume.test.ts', 'no member is stopped'],
      },
      {
        rule: 'a switchover asks no stalled leader to hand over',
        file: 'packages/operator/src/commands/switchover/run.ts',
        find: 'await leaveStalledLeader(switching, readStalls, node)',
        put: 'null',
        test: [statusTest, 'is refused at once'],
      },
    ],
  },
];
