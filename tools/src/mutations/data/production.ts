import type { DataInvariant, Mutation } from '../mutation.js';

const operator = 'packages/operator/src';

/** Returns a builder of mutations in one file of the operator, which one of its test files kills. */
function target(
  file: string,
  tests: string,
): (rule: string, find: string, put: string, test: string) => Mutation {
  return (rule, find, put, test) => ({
    rule,
    file: `${operator}/${file}.ts`,
    find,
    put,
    test: [`${operator}/${tests}.test.ts`, test],
  });
}

const limit = target('commands/status/monitoring', 'commands/status/monitoring');
const archive = target('commands/status/monitoring', 'commands/status/archive-status');
const status = target('commands/status/run', 'commands/status/monitoring');
const [creationFile, upgradeFile] = ['provisioned/stack/refuse-unsafe-creation', 'rollout/damaging-version'];
const creation = target(creationFile, creationFile);
const stack = target('provisioned/stack/fit-spec', creationFile);
const upgrade = target(upgradeFile, upgradeFile);
const restoreTests = 'backup/restored-version';
const restored = target(restoreTests, restoreTests);
const restore = target('backup/restore', restoreTests);
const provisioned = target('provisioned/rollout/stack-target', upgradeFile);
const adopted = target('adopted/adopted-target', upgradeFile);

/** The invariants of production's defaults. */
export const productionInvariants: readonly DataInvariant[] = [
  {
    id: 'recent-backup',
    rules: [
      limit('production has a limit', 'return needsBackups ?', 'return false ?', 'a default limit'),
      archive('a failing archive is no backup', 'archive?.problems.length === 0', 'archive', 'an old backup'),
    ],
    callSites: [
      status('status applies the limit', 'chooseBackupLimit(definition)', 'undefined', 'first backup'),
      limit("a release's status applies it", 'limit === undefined', 'true', 'ready-made release'),
    ],
  },
  {
    id: 'safe-version',
    rules: [
      upgrade('a damaging version is refused', 'damage === undefined', 'true', 'is not upgraded'),
      upgrade('a rollback is exempt', "planned.plan.intent === 'rollback'", 'false', 'rolled back'),
      upgrade('a running version is kept', '!mayHoldVersion(held, serviceVersion)', 'true', 'rolled back'),
      upgrade('volumes count without members', 'running.length > 0 ?', 'true ?', 'no member responds'),
      upgrade('an untagged volume may hold it', 'one === null ||', '', 'no member responds'),
      restored("a restore keeps its backup's version", '[manifest.serviceVersion, ', '[', 'is exempt'),
      creation(
        'a restore is exempt',
        'session.isRestoreTarget === true',
        'false',
        'keeps its version and size',
      ),
      creation('kept data keeps its size', 'stack === null && !holdsData', 'stack === null', 'was kept'),
      creation(
        'kept data gets no other version',
        'mayHoldVersion(lastUsed, serviceVersion)',
        'true',
        'only if its volumes',
      ),
    ],
    callSites: [
      stack('a creation is checked', 'await refuseUnsafeCreation(', 'void Array.of(', 'only production'),
      restore('a restore is checked', 'await refuseDamagingRestore(', 'void Array.of(', 'its backup lacks'),
      provisioned(
        'an upgrade is checked',
        'refuseUnsafeChange(session, stack, planned);',
        '',
        'is not upgraded',
      ),
      adopted('an adopted upgrade is checked', 'refuseDamage(session, planned);', ';', 'adopted'),
    ],
  },
  {
    id: 'zone-minority',
    rules: [
      creation('half is too much', '2 * most < nodes.length', '2 * most <= nodes.length', 'four voters'),
    ],
    callSites: [creation('a creation is checked', 'refuseZoneMajority(session, spec);', ';', 'four voters')],
  },
];
