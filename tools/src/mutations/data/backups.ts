import type { DataInvariant, Mutation } from '../mutation.js';

const folder = 'packages/operator/src/backup';

/** Builds a mutation that removes code from a file of the backup folder, or replaces it with `put`. */
function without(rule: string, file: string, [find, put = '']: readonly string[], test: string): Mutation {
  return { rule, file: `${folder}/${file}`, find: find ?? '', put, test: [`${folder}/backup.test.ts`, test] };
}

/** Like {@link without}, for a rule that concerns the commands which run while a snapshot completes. */
function duringWait(rule: string, file: string, change: readonly string[], test: string): Mutation {
  return { ...without(rule, file, change, test), test: [`${folder}/concurrent-backup.test.ts`, test] };
}

/** Like {@link without}, for the rule about alarms. */
function duringAlarm(rule: string, change: readonly string[]): Mutation {
  const test = 'alarm of corruption';
  return { ...without(rule, 'take-backup.ts', change, test), test: [`${folder}/take-backup.test.ts`, test] };
}

const ordered = 'a restore verifies, stops every member';
const notOwned = 'is not a resource of its cluster';

/** Invariants of `backup` and `restore`. */
export const backupInvariants: readonly DataInvariant[] = [
  {
    id: 'complete-backup',
    rules: [
      without(
        'a backup comes from the leader',
        'cluster-state.ts',
        ['one.leader === one.node', 'one.healthy'],
        'without a leader',
      ),
      duringAlarm('corrupt data is no backup', ['corruption !== undefined', 'false']),
      without(
        'the leader must not change',
        'volume-backup.ts',
        ['.node !== node', ".node === ''"],
        'if the leader changes',
      ),
      without(
        'a failed snapshot is no backup',
        'volume-backup.ts',
        ["found.state !== 'completed'", 'false'],
        'if the snapshot fails',
      ),
      without(
        'an unencrypted snapshot is no backup',
        'volume-backup.ts',
        ['if (!encrypted)', 'if (false)'],
        'is not encrypted',
      ),
      duringWait(
        'a deleted snapshot is no backup',
        'volume-backup.ts',
        [
          'const found = all.find(({ id }) => id === snapshot);',
          'const found = { sizeGiB: 8, encrypted: true, ...all[0] };',
        ],
        'has deleted its completed snapshot',
      ),
    ],
    callSites: [
      duringAlarm('a backup checks the alarms', ['await checkAlarms(session, opened);']),
      without(
        'the volume is flushed',
        'volume-backup.ts',
        ['for (const { name } of sources) await support.flush(opened.reach, name);'],
        'a backup flushes',
      ),
      without(
        'the snapshot is verified',
        'volume-backup.ts',
        ['support.verify(path)', 'path'],
        'if it is damaged',
      ),
      duringWait(
        'apply stops if the stack has changed',
        'backup.ts',
        ['isDeepStrictEqual(await readApplied(), applied)', 'true'],
        'after a resize',
      ),
    ],
  },
  {
    id: 'kept-backup',
    rules: [
      without(
        'only backups are deleted',
        'stored-backups.ts',
        ['backup !== undefined && '],
        'backup delete asks',
      ),
      without(
        'a listed backup keeps its snapshot',
        'stored-backups.ts',
        ['&& !kept.has(backup)'],
        'only a successful backup',
      ),
      duringWait('the new backup remains', 'take-backup.ts', ['id !== stored && '], 'does not delete itself'),
    ],
    callSites: [
      duringWait(
        'a waiting backup keeps its snapshots',
        'take-backup.ts',
        [
          'withBackupLease(session, () => backUpVolumes(session, support, job))',
          'backUpVolumes(session, support, job)',
        ],
        'another backup and backup delete',
      ),
      {
        rule: 'destroy does not see backups',
        file: 'packages/operator/src/commands/destroy/cluster-resources.ts',
        find: '&& one.backup === undefined',
        put: '',
        test: [`${folder}/backup.test.ts`, notOwned],
      },
    ],
  },
  {
    id: 'whole-restore',
    rules: [
      without(
        'every node verifies first',
        'restore-data.ts',
        ['source.verify(path)', 'path'],
        'a node cannot use it',
      ),
      without(
        'a volume outlives its failed snapshot',
        'discard-volumes.ts',
        ['for (const snapshot of snapshots) await waitForSnapshot(leased, snapshot);'],
        'left-over volumes',
      ),
      without(
        'a stale copy is not offered',
        'upgrade-copies.ts',
        ['&& wasOut', '&& false'],
        'a node that was out',
      ),
      without(
        'a failed load halts',
        'restore-data.ts',
        ["end.status === 'rejected'", 'false'],
        'a failed load',
      ),
      without(
        'a copy needs its passwords',
        'upgrade-copies.ts',
        ['changed !== undefined', 'false'],
        'local copy',
      ),
      {
        rule: 'only source volumes are deleted',
        file: 'packages/aws/src/backup/source-volumes.ts',
        find: ", { Name: 'tag-key', Values: [tagKeys.sourceFor] }",
        put: '',
        test: [`${folder}/backup.test.ts`, 'a backup flushes'],
      },
    ],
    callSites: [
      without(
        'the old data is snapshotted',
        'restore-run.ts',
        ["'prepare', 'stop', ", "'prepare', "],
        ordered,
      ),
      without(
        'a restore is confirmed',
        'restore.ts',
        ['!(await request.confirm(', 'false && (('],
        'a declined restore',
      ),
    ],
  },
];
