import type { DataInvariant, Mutation } from '../mutation.js';

const folder = 'packages/operator/src';

function mutate(
  rule: string,
  file: string,
  [find = '', put = '']: readonly string[],
  test: string,
): Mutation {
  return {
    rule,
    file: `${folder}/${file}.ts`,
    find,
    put,
    test: [`${folder}/backup/${test === advice ? 'restore-faults' : 'survivor-recovery'}.test.ts`, test],
  };
}

const [choice, recovery] = ['backup/survivor-choice', 'backup/survivor-recovery'];
const blocker = 'state/restore-record';
const [wins, advice, abandoned] = [
  'the more advanced survivor wins',
  'the advice finishes',
  'abandoned while loading',
];

/** Invariants of a recovery from a survivor, and of a second failure during any restore. */
export const survivorInvariants: readonly DataInvariant[] = [
  {
    id: 'best-survivor',
    rules: [
      mutate(
        'timeouts prove no loss',
        recovery,
        ['(isLeaderless ||', '(true ||'],
        'the members only time out',
      ),
      mutate('a bad setting is no loss', recovery, ['!mayReturn &&', ''], 'a majority that keeps failing'),
      mutate(
        'a stale diagnosis is refused',
        recovery,
        ['(await identifyHistory(session)) !== history', 'false'],
        'during the prompt',
      ),
      mutate(
        'a serving instance stays',
        recovery,
        ['hasStarted(entry) ?', 'false ?'],
        'shuts down no unreachable',
      ),
      mutate('the most advanced wins', choice, ['comparePositions(other.position, one.position)', '0'], wins),
      mutate('survivors run alone', choice, ['await nodes.stop(member);'], wins),
      mutate('an unread survivor halts', choice, ['&& unread.length === 0'], 'an unreadable survivor'),
      mutate('a better backup halts', choice, ['&& ahead === undefined'], 'is ahead of the survivor'),
      mutate(
        'histories are not compared',
        choice,
        ['Date.parse(at) > since', 'true'],
        'before the last restore',
      ),
      mutate(
        'a quorum needs no recovery',
        recovery,
        ['out.length < stack.nodes.length / 2', 'false'],
        'the cluster has a quorum',
      ),
      mutate(
        'a repair comes first',
        recovery,
        [": next.kind !== 'restore'", ': false'],
        'would lose nothing',
      ),
      mutate(
        'one instance must respond',
        recovery,
        ['silent.length < running.length', 'true'],
        'no instance is reachable',
      ),
      mutate(
        'the source is fixed',
        recovery,
        ["entry.stage !== 'prepare'", 'false'],
        'the source cannot change',
      ),
      mutate(
        'the survivor loads last',
        'backup/restore-data',
        ['[false, true]', '[true, false]'],
        'replaced last',
      ),
    ],
    callSites: [
      mutate(
        'snapshots complete first',
        choice,
        ['for (const snapshot of snapshots) await complete(snapshot);'],
        'no volume is changed',
      ),
      mutate(
        'a recovery is confirmed',
        recovery,
        ['!(await request.confirm(', 'false && (('],
        'an unreachable survivor',
      ),
      mutate(
        'status offers the survivor',
        'provisioned/rollout/repair-advice',
        ['survivors.length > 0', 'false'],
        'replaced last',
      ),
    ],
  },
  {
    id: 'one-history',
    rules: [
      mutate('no node is skipped', 'backup/restore-instances', ['await launchMember(nodes, node);'], advice),
      mutate(
        'a new instance is held',
        'backup/restore-instances',
        ['await nodes.stop(member);'],
        'a new instance does not start',
      ),
      mutate(
        'a reboot starts no member',
        'backup/restore-nodes',
        ["await this.setStartAtBoot(member, 'disable');"],
        advice,
      ),
      mutate('an abandoned load blocks', blocker, ['loading?.mixed === true', 'false'], abandoned),
      mutate(
        'started members are not reloaded',
        'backup/restore-run',
        ['!hasStarted(entry)', 'true'],
        'a volume is deleted',
      ),
    ],
    callSites: [
      mutate(
        'a load is marked',
        'backup/abandon-restore',
        ['{ mixed: true }', '{}'],
        'a released version began',
      ),
      mutate(
        'an empty cluster stays guarded',
        'backup/restore-run',
        ['!(await hasCreatedCluster(session, job.restore))', 'true'],
        'has created its cluster',
      ),
      mutate(
        'unreachable is not lost',
        'backup/restore-run',
        ['await requireReachable(nodes);'],
        'merely unreachable',
      ),
      mutate(
        'status names the restore',
        'provisioned/rollout/provisioned-cluster',
        ['blocked !== null', 'false'],
        abandoned,
      ),
    ],
  },
];
