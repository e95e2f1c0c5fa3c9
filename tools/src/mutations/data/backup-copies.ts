import type { DataInvariant, Mutation } from '../mutation.js';

const source = 'packages/operator/src';

/** Builds the mutations whose test is in this file. */
function testedBy(testFile: string) {
  return (rule: string, file: string, [find = '', put = '']: readonly string[], test: string): Mutation => ({
    rule,
    file: `${source}/${file}.ts`,
    find,
    put,
    test: [`${source}/${testFile}.test.ts`, test],
  });
}

const schedule = testedBy('commands/backup/if-older-than');
const copying = testedBy('backup/copy-backups');
const records = testedBy('backup/stored-copies');
const decide = 'backup/decide-copies';
const [expiry, incomplete] = ['expire by their own dates', 'no manifest until'];

/** Invariants of scheduled backups, and of their copies in a second region. */
export const backupCopyInvariants: readonly DataInvariant[] = [
  {
    id: 'skipped-backup',
    rules: [
      schedule(
        'a time in the future is not recent',
        'backup/restorable-backups',
        ['ageMs >= 0 &&'],
        'if the newest one',
      ),
      schedule(
        'an old backup is not recent',
        'backup/restorable-backups',
        ['&& ageMs < limitMs'],
        'if the newest one',
      ),
    ],
    callSites: [
      schedule(
        'the limit is passed on',
        'commands/backup/run',
        ['(session, limitMs)', '(session, Infinity)'],
        'if the newest one',
      ),
    ],
  },
  {
    id: 'copied-backup',
    rules: [
      copying(
        'every snapshot is complete',
        decide,
        ["|| snapshots.some(({ kind }) => kind !== 'completed')"],
        incomplete,
      ),
      copying('a waiting backup keeps its snapshots', decide, ['&& !pending.has(backup)'], incomplete),
      copying('the newest copy remains', decide, ['copies.slice(0, -1)', 'copies'], expiry),
      copying('a copy keeps its snapshots', decide, ['&& !used.has(id)'], expiry),
      copying('a pending snapshot is spared', decide, ["state !== 'pending' &&"], 'an abandoned copy'),
      copying('the regions differ', 'definition/places', ['region === source.region', 'false'], 'own region'),
      records(
        'a key is never replaced',
        'backup/stored-copies',
        [
          'if (known === undefined) await keys.ensure(archiveKey, () => key)',
          'if (true) await keys.replace(archiveKey, key)',
        ],
        'never replaced',
      ),
    ],
    callSites: [
      copying('the lease is checked', 'backup/copy-destination', ['await still();'], 'lease is lost'),
      copying(
        'the actual region is compared',
        'backup/copy-destination',
        ['region: config.region, account', 'account'],
        'own region',
      ),
      copying(
        'copies are deleted when obsolete',
        'backup/copy-backups',
        ['await deleteObsoleteCopies(session, target);'],
        expiry,
      ),
      copying(
        'copying takes the copy lease',
        'backup/copy-destination',
        ["lease: 'copy-lease.json'", "lease: 'backup-lease.json'"],
        'holds the copy lease',
      ),
      copying(
        'every backup copies',
        'commands/backup/run',
        ['await copyBackups(session, copyWaitMs);'],
        'a skipped backup',
      ),
      records(
        'revocations come first',
        'backup/copy-backups',
        ['await copyLogins(session, target);'],
        'its revocations cannot be',
      ),
      records(
        'a revocation is copied at once',
        'commands/access/run',
        ["'enable') await copyRevocations(session)", "'enable') void 0"],
        'access end copies',
      ),
      records(
        'the check counts only intact copies',
        'backup/copy-status',
        ['hasAllSnapshots(copy, snapshots) &&'],
        'are deleted does not count',
      ),
    ],
  },
];
