import type { DataInvariant } from '../mutation.js';

const scripts = 'packages/aws/src/adopted/scripts';
const archiveTest = `${scripts}/planted-archive.test.ts`;

/** The mutants of the invariant `planted-links` for the archive of an adopted node's carried files. */
export const plantedArchive: Pick<DataInvariant, 'callSites' | 'rules'> = {
  rules: [
    {
      rule: 'an archive of another user needs the recorded digest',
      file: `${scripts}/node-files.ts`,
      find: '[ "$(digest_private_file)" != "$recorded_digest" ] ||',
      put: '',
      test: [archiveTest, 'is refused on a new root volume'],
    },
    {
      rule: 'an archive without a digest belongs to root',
      file: `${scripts}/node-files.ts`,
      find: '[ -z "$recorded_digest" ] ||',
      put: '[ -n "$recorded_digest" ] &&',
      test: [archiveTest, 'after the stop of a released version'],
    },
    {
      rule: 'an archive of root is private',
      file: `${scripts}/node-files.ts`,
      find: '"$access" != "$(id -u):600"',
      put: '"\\${access%:*}" != "$(id -u)"',
      test: [archiveTest, 'a log of root'],
    },
    {
      rule: 'an archive is not a link',
      file: `${scripts}/node-files.ts`,
      find: '"$(realpath "$1")/${savedFilesName}" ] || return 1',
      put: '"" ] || :',
      test: [archiveTest, 'a link to a private file'],
    },
    {
      rule: 'an archive has a size limit',
      file: `${scripts}/node-files.ts`,
      find: '-le ${String(archiveBytes)} ]',
      put: '-ge 0 ]',
      test: [archiveTest, 'a huge file'],
    },
    {
      rule: 'the digest of an archive is that of its draft',
      file: `${scripts}/node-files.ts`,
      find: '\n}\nrestore_files()',
      put: '\n  saved_digest=$(sha256sum <"$1/${savedFilesName}" | cut -c 1-64)\n}\nrestore_files()',
      test: [archiveTest, 'replaced during the stop'],
    },
  ],
  callSites: [
    {
      rule: 'the archive is checked before it is unpacked',
      file: `${scripts}/node-files.ts`,
      find: '    copy_own_archive "$1"\n',
      put: '    create_private_file; cat "$1/${savedFilesName}" >"$private"\n',
      test: [archiveTest, 'is refused on a new root volume'],
    },
    {
      rule: 'the archive is checked before a stop keeps it',
      file: `${scripts}/node-files.ts`,
      find: 'then copy_own_archive "$1";',
      put: 'then',
      test: [archiveTest, 'is refused on a new root volume'],
    },
    {
      rule: 'the checked copy of the archive is unpacked',
      file: `${scripts}/node-files.ts`,
      find: 'tail -n +2 "$private"',
      put: 'tail -n +2 "$1/${savedFilesName}"',
      test: [archiveTest, 'replaced after its check'],
    },
    {
      rule: "the stop records the archive's digest",
      file: 'packages/aws/src/adopted/guests.ts',
      find: 'await this.#digests.write(instance, digest);',
      put: '',
      test: [archiveTest, 'user data has given'],
    },
    {
      rule: "the unmount waits for the archive's digest",
      file: `${scripts}/stop.ts`,
      find: '[ -z "$saved_digest" ] ||',
      put: '[ -z "$saved_digest" ] || ! umount "$4" ||',
      test: [archiveTest, 'stays mounted until'],
    },
    {
      rule: "the archive's digest is in the state bucket",
      file: 'packages/operator/src/adopted/open-adopted.ts',
      find: 'AdoptedGuests(inside, digests)',
      put: 'AdoptedGuests(inside)',
      test: ['packages/operator/src/adopted/open-adopted.test.ts', 'reads the digest'],
    },
  ],
};
