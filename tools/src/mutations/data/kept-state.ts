import type { DataInvariant } from '../mutation.js';

const backup = 'packages/operator/src/backup';
const mongodb = 'packages/mongodb-probe/src';

/** Invariants of older backups, and of the settings of single members. */
export const keptStateInvariants: readonly DataInvariant[] = [
  {
    id: 'restorable-backup',
    rules: [
      {
        rule: 'the next series of MongoDB needs finalized data',
        file: `${mongodb}/driver/rules.ts`,
        find: 'isFinalized && ',
        put: '',
        test: ['packages/cli/src/older-backups.test.ts', 'opens on'],
      },
      {
        rule: 'only a backup that fits counts',
        file: `${backup}/restorable-backups.ts`,
        find: 'check(one) === null',
        put: 'true',
        test: [`${backup}/restorable-backups.test.ts`, 'the age is that of'],
      },
      {
        rule: "an aborted run has not changed a node's version",
        file: `${backup}/upgrade-copies.ts`,
        find: 'move.from !== found.from',
        put: 'true',
        test: [`${backup}/upgrade-copies.test.ts`, 'a copy has the version'],
      },
    ],
    callSites: [
      {
        rule: 'the service decides which older backups it opens',
        file: `${backup}/compatibility.ts`,
        find: 'support.opensOlder?.(backup, serviceVersion) === true',
        put: 'true',
        test: [`${backup}/restorable-backups.test.ts`, 'cannot open'],
      },
      {
        rule: 'a backup records its format',
        file: `${backup}/take-backup.ts`,
        find: '...(await readDataFormat(support, opened)),',
        put: '',
        test: [`${backup}/restorable-backups.test.ts`, 'records the format'],
      },
    ],
  },
  {
    id: 'member-settings',
    rules: [
      {
        rule: 'a member is added with its saved settings',
        file: `${mongodb}/service/member-settings.ts`,
        find: 'placeMember(findSaved(members, node),',
        put: 'placeMember({},',
        test: [`${mongodb}/service/member-settings.test.ts`, 'wherever the rebuild starts again'],
      },
    ],
    callSites: [
      {
        rule: 'a removal saves the settings',
        file: `${mongodb}/service/rebuild.ts`,
        find: 'reconfigure(context, suspendMember)',
        put: 'reconfigure(context, (all) => all.slice(0, 2))',
        test: [`${mongodb}/service/member-settings.test.ts`, 'wherever the rebuild starts again'],
      },
    ],
  },
];
