import type { DataInvariant, Mutation } from '../mutation.js';

const folder = 'packages/operator/src/backup';

function mutate(
  rule: string,
  file: string,
  [find = '', put = '']: readonly string[],
  test: string,
): Mutation {
  return { rule, file: `${folder}/${file}.ts`, find, put, test: [`${folder}/restore-checks.test.ts`, test] };
}

const [credentials, certificates] = ['about to expire', 'stops nothing with expired'];

/** Invariants of the checks before a restore, and of the state that it leaves. */
export const restoreCheckInvariants: readonly DataInvariant[] = [
  {
    id: 'restore-checks',
    rules: [
      mutate('credentials must last', 'restore-checks', ['end - at < neededMs', 'false'], credentials),
      mutate('certificates must be valid', 'restore-checks', ['expired === null', 'true'], certificates),
      mutate(
        'corruption allows no recovery',
        'survivor-recovery',
        ['unsafe.every(', 'unsafe.some('],
        'no other alarm',
      ),
      {
        rule: 'the revision follows the clock',
        file: 'packages/etcd-probe/src/service/backup.ts',
        find: 'nowMs * revisionsPerMs',
        put: '0',
        test: ['packages/etcd-probe/src/service/backup.test.ts', 'far behind'],
      },
    ],
    callSites: ['restore', 'survivor-recovery'].flatMap((file) => [
      mutate(`${file} checks the credentials`, file, ['await checkCredentials(', 'void ('], credentials),
      mutate(`${file} checks the certificates`, file, ['await checkCertificates(session);'], certificates),
    ]),
  },
];
