import type { DataInvariant } from '../mutation.js';

const scripts = 'packages/aws/src/adopted/scripts';
const engine = 'packages/rolling-upgrade/src';
const guard = `${scripts}/data-guard.ts`;
const mount = `${scripts}/mount.ts`;
const scriptTest = `${scripts}/data-guard.test.ts`;
const adopted = 'packages/operator/src/adopted';
const gates = `${engine}/decide/gates/root.ts`;
const steps = `${engine}/decide/steps/root.ts`;
const engineTest = `${engine}/proof/way-back.test.ts`;

/** The invariant that an adopted member never starts without its data. */
export const emptyStartInvariants: readonly DataInvariant[] = [
  {
    id: 'no-empty-start',
    rules: [
      {
        rule: 'a service that starts in the trial is unsafe',
        file: `${scripts}/trial.ts`,
        find: '! has_started || answer unsafe "$unit is enabled',
        put: 'true || answer unsafe "$unit is enabled',
        test: [`${scripts}/trial.test.ts`, 'is unsafe'],
      },
      {
        rule: 'a trial without a result is refused',
        file: `${adopted}/require-safe-image.ts`,
        find: "kind !== 'undecided' ||",
        put: 'true ||',
        test: [`${adopted}/require-safe-image.test.ts`, 'refuses a trial without a result'],
      },
      {
        rule: 'an unsafe image is refused',
        file: `${adopted}/require-safe-image.ts`,
        find: "if (kind === 'unsafe')",
        put: 'if (false)',
        test: [`${adopted}/require-safe-image.test.ts`, 'refuses an image that is known to be unsafe'],
      },
      {
        rule: 'a verdict is void once the user data changes',
        file: `${adopted}/image-verdicts.ts`,
        find: 'tried === userData',
        put: 'true',
        test: [`${adopted}/require-safe-image.test.ts`, 'only for its image and its user data'],
      },
      {
        rule: 'files below a mount are evidence',
        file: guard,
        find: '{ [ -n "$found" ]; return; }',
        put: ':',
        test: [scriptTest, 'also after the data volume was mounted over it'],
      },
      {
        rule: 'files of an earlier boot are evidence',
        file: guard,
        find: '|| since=$1',
        put: '',
        test: [scriptTest, 'is reported after a reboot'],
      },
      {
        rule: 'files of the image are no evidence',
        file: guard,
        find: '-newermt @$since',
        put: '',
        test: [scriptTest, 'is not inferred from files of the image'],
      },
      {
        rule: 'the drop-in makes the mount a condition',
        file: guard,
        find: 'ConditionPathIsMountPoint=',
        put: 'Description=',
        test: [scriptTest, 'mounted the volume'],
      },
      {
        rule: 'an empty start sends the node back',
        file: gates,
        find: 'if (cause === null) return holds',
        put: 'if (true) return holds',
        test: [engineTest, 'rolls the node back although its member is serving'],
      },
      {
        rule: 'the service is stopped before the node goes back',
        file: `${engine}/decide/steps/replace-root-effect.ts`,
        find: 'volume !== null && stopsFirst(here)',
        put: 'false',
        test: [engineTest, 'is stopped first'],
      },
    ],
    callSites: [
      {
        rule: 'upgrade requires a safe image',
        file: `${adopted}/managed-adopted.ts`,
        find: 'await requireSafeImage(',
        put: 'await ((..._) => undefined)(',
        test: [`${adopted}/upgrade-checks.test.ts`, 'known to be unsafe is refused before it begins'],
      },
      {
        rule: 'upgrade requires the result of a trial',
        file: `${adopted}/require-safe-image.ts`,
        find: '));\n  refuseUndecided(candidate, verdict);',
        put: '));',
        test: [`${adopted}/require-safe-image.test.ts`, 'without the permissions for a trial'],
      },
      {
        rule: 'upgrade accepts the image that the operator names',
        file: `${adopted}/managed-adopted.ts`,
        find: 'image: plan.image, acceptedLosses',
        put: 'image: plan.image',
        test: [`${adopted}/upgrade-checks.test.ts`, 'only with --accept-loss'],
      },
      {
        rule: 'the status reports an empty start',
        file: `${scripts}/status.ts`,
        find: 'if started_empty',
        put: 'if false',
        test: [scriptTest, 'also after the data volume was mounted over it'],
      },
      {
        rule: 'the status reports writes to the data volume',
        file: `${scripts}/status.ts`,
        find: 'if data_written "$5"',
        put: 'if false',
        test: [scriptTest, 'writes to the data volume count'],
      },
      {
        rule: 'a rollback after an abort checks the writes of a crashed member',
        file: `${adopted}/managed-adopted.ts`,
        find: 'await requireDowngradable(',
        put: 'await ((..._) => undefined)(',
        test: [`${adopted}/rollback.test.ts`, 'wrote and then crashed'],
      },
      {
        rule: 'nothing is mounted over an empty start',
        file: mount,
        find: '! started_empty "$at"',
        put: 'true',
        test: [scriptTest, 'is stopped, and never mounted over'],
      },
      {
        rule: 'a mount by the image gets the dependency too',
        file: mount,
        find: 'then each_unit depend_on_mount',
        put: 'then :',
        test: [scriptTest, 'mounted the volume'],
      },
      {
        rule: 'a missing dependency is added',
        file: gates,
        find: "guest?.mountDependency === 'missing'",
        put: 'false',
        test: [engineTest, 'is prevented at later boots'],
      },
      {
        rule: 'test-replacement checks for an empty start',
        file: steps,
        find: 'rootAnswers, noEmptyStart]',
        put: 'rootAnswers]',
        test: [engineTest, 'rolls the node back although its member is serving'],
      },
      {
        rule: 'mount-volume checks for an empty start',
        file: steps,
        find: 'dataMounted, noEmptyStart]',
        put: 'dataMounted]',
        test: [engineTest, 'rolls the node back although its member is serving'],
      },
      {
        rule: 'start-service checks for an empty start',
        file: steps,
        find: 'servesFromItsData, noEmptyStart]',
        put: 'servesFromItsData]',
        test: [engineTest, 'rolls the node back although its member is serving'],
      },
      {
        rule: 'prove checks for an empty start',
        file: steps,
        find: 'sameMember, noEmptyStart, ]',
        put: 'sameMember]',
        test: [engineTest, 'rolls the node back although its member is serving'],
      },
    ],
  },
];
