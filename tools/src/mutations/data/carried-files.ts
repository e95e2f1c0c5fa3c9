import type { DataInvariant } from '../mutation.js';

const ports = 'packages/aws/src/adopted';
const scripts = `${ports}/scripts`;
const files = `${scripts}/node-files.ts`;
const filesTest = `${scripts}/node-files.test.ts`;
const companionsTest = `${scripts}/companions.test.ts`;
const adopted = 'packages/operator/src/adopted';

/** Invariants for the other state on an adopted node: files that are carried over to the new root volume, and companion services. */
export const carriedFileInvariants: readonly DataInvariant[] = [
  {
    id: 'carried-files',
    rules: [
      {
        rule: 'a root without the files keeps their archive',
        file: files,
        find: 'if awaits_files "$1" && ! saved_here "$1"; then',
        put: 'if false; then',
        test: [filesTest, 'does not replace their archive'],
      },
      {
        rule: 'programs and units stay behind',
        file: files,
        find: '|| is_program "$one"',
        put: '',
        test: [filesTest, 'programs and units in a carried directory'],
      },
      {
        rule: 'an image must wait for the files',
        file: `${scripts}/trial.ts`,
        find: 'waits_for_files || answer unsafe',
        put: 'true || answer unsafe',
        test: [`${scripts}/trial.test.ts`, 'with carried files'],
      },
    ],
    callSites: [
      {
        rule: 'the stop saves the files',
        file: `${scripts}/stop.ts`,
        find: 'save_files "$4"',
        put: ':',
        test: [filesTest, 'files arrive as they were'],
      },
      {
        rule: 'the data is not in place until the files are restored',
        file: `${ports}/adopted-observer.ts`,
        find: 'awaitsFiles === true',
        put: 'false',
        test: [filesTest, 'files arrive as they were'],
      },
      {
        rule: 'a node whose files cannot be saved is not upgraded',
        file: `${adopted}/adopted-target.ts`,
        find: 'refuseUnsavedFiles(cluster, planned);',
        put: ';',
        test: [`${adopted}/data-safety.test.ts`, 'node with carried files'],
      },
    ],
  },
  {
    id: 'companions',
    rules: [
      {
        rule: 'a companion has its database on the data volume',
        file: `${adopted}/survey/companions.ts`,
        find: 'hasOwnDirectory(companion, server) && !logsOnRoot',
        put: 'true',
        test: [`${adopted}/survey/machines.test.ts`, 'a companion with'],
      },
    ],
    callSites: [
      {
        rule: 'adoption checks the data of companions',
        file: `${adopted}/survey/machines.ts`,
        find: 'judgeCompanionData(one, server)',
        put: '[]',
        test: [`${adopted}/survey/machines.test.ts`, 'a companion with'],
      },
      {
        rule: 'companions stop before the unmount',
        file: `${scripts}/stop.ts`,
        find: 'each_companion stop_unit 3',
        put: ':',
        test: [companionsTest, 'companions stop after the member'],
      },
      {
        rule: 'a node is not back without its companions',
        file: `${scripts}/status.ts`,
        find: 'each_companion check_companion',
        put: ':',
        test: [companionsTest, 'is not reported as back'],
      },
      {
        rule: 'nothing is mounted over the empty start of a companion',
        file: `${scripts}/mount.ts`,
        find: 'each_unit refuse_empty_start',
        put: 'refuse_empty_start',
        test: [companionsTest, 'never mounted over'],
      },
    ],
  },
];
