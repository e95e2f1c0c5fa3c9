import type { DataInvariant, Mutation } from '../mutation.js';

/** Returns a builder of mutations in one folder, which one test file of that folder detects. */
function mutateIn(folder: string, testFile: string) {
  return (rule: string, file: string, [find, put]: readonly [string, string], test: string): Mutation => ({
    rule,
    file: `packages/${folder}/${file}`,
    find,
    put,
    test: [`packages/${folder}/${testFile}`, test],
  });
}

const quota = mutateIn('etcd-probe/src/service', 'quota.test.ts');
const rollout = mutateIn('operator/src/provisioned/rollout', 'data-limits.test.ts');
const expiry = mutateIn('operator/src/commands/renew-certificates', 'replace-expired.test.ts');
const backup = mutateIn('operator/src/backup', 'backup-content.test.ts');

/** Invariants of data limits, expired certificates, and backups during a run. */
export const remedyInvariants: readonly DataInvariant[] = [
  {
    id: 'data-limits',
    rules: [
      quota(
        'a lower quota must fit',
        'quota.ts',
        ['quota <= wanted', 'quota > 0'],
        'a quota below the database',
      ),
      quota(
        'only NOSPACE is cured',
        'quota.ts',
        ['errors.every(isNoSpace)', 'true'],
        'only if nothing else is wrong',
      ),
      quota('members restart singly', 'quota.ts', ['haveLeader(value) && ', ''], 'one at a time'),
      quota(
        'corruption stays',
        'alarms.ts',
        ['!current.includes(one.memberId)', 'true'],
        'not the corruption',
      ),
    ],
    callSites: [
      rollout(
        'a plan checks',
        'stack-target.ts',
        ['await checkDataLimits(session, description, { intent, seen: observation })', 'observation'],
        'but no repair',
      ),
      rollout(
        'a resumed run checks',
        'execute-on-stack.ts',
        ['await applyDataLimits(session, description, plan);', ''],
        'but not resumed',
      ),
      backup(
        'a restore checks',
        'compatibility.ts',
        ['checkSnapshotSize(release, manifest.data, target) ??', ''],
        'must fit the quota',
      ),
    ],
  },
  {
    id: 'expired-certificates',
    rules: [
      expiry(
        'the clocks agree',
        'replace-expired.ts',
        ['1_000 >= end', '1_000 >= 0'],
        'only the local clock',
      ),
      expiry(
        'a stopped member stays stopped',
        'replace-expired.ts',
        ['systemctl try-restart', 'systemctl restart'],
        'status names the command',
      ),
    ],
    callSites: [
      expiry(
        'the clocks are read',
        'replace-expired.ts',
        ['await confirmExpiry(session, opened.reach, listRunning(seen, stack));', ''],
        'only the local clock',
      ),
    ],
  },
  {
    id: 'backup-during-run',
    rules: [
      backup(
        'a conversion is recognized',
        '../state/unfinished.ts',
        ["'convert-data' in steps", 'false'],
        'once a conversion has begun',
      ),
      backup(
        'the settings are recorded',
        'cluster-state.ts',
        [': guardFound(progress)', ': null'],
        'undoes its guard',
      ),
    ],
    callSites: [
      backup(
        'a conversion refuses',
        '../state/rules.ts',
        ['runOf(operation)?.isConverting === true', 'false'],
        'once a conversion has begun',
      ),
      backup(
        'the settings are restored',
        'backup-content.ts',
        ['originalSettings === undefined', 'true'],
        'undoes its guard',
      ),
    ],
  },
];
