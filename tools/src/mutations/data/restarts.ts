import type { DataInvariant } from '../mutation.js';

const adopted = 'packages/operator/src/adopted';
const hazards = `${adopted}/survey/restart-hazards.ts`;
const blockers = `${adopted}/restart-blockers.ts`;
const restart = `${adopted}/restart.ts`;
const commandTest = 'packages/operator/src/commands/restart/adopted.test.ts';

/** The invariant that limits which adopted nodes are restarted, rebooted or upgraded. */
export const restartInvariants: readonly DataInvariant[] = [
  {
    id: 'safe-restarts',
    rules: [
      {
        rule: 'a unit that leaves its cluster is not stopped',
        file: hazards,
        find: 'facts.leaves ?',
        put: 'false ?',
        test: [commandTest, 'a unit that leaves its cluster'],
      },
      {
        rule: 'a node whose data is not mounted at boot is not rebooted',
        file: hazards,
        find: '...unmounted,',
        put: '',
        test: [commandTest, 'refuses a reboot, and no plain restart'],
      },
      {
        rule: 'a node that formats a disk at boot is not rebooted',
        file: hazards,
        find: '...formats,',
        put: '',
        test: [commandTest, 'refuses a reboot, and no plain restart'],
      },
      {
        rule: 'a node with an unchecked quorum is not rebooted',
        file: hazards,
        find: '...strangers,',
        put: '',
        test: [`${adopted}/survey/restart-hazards.test.ts`, 'server on the machine refuses only a reboot'],
      },
      {
        rule: 'a script on instance store needs consent',
        file: hazards,
        find: 'storage === undefined && ephemeral.length === 0',
        put: 'true',
        test: [commandTest, 'a script on instance store'],
      },
      {
        rule: 'only the planned script runs',
        file: `${adopted}/restart-script.ts`,
        find: '&& digestScript(text) === digest',
        put: '',
        test: [`${adopted}/restart-script.test.ts`, 'differs from the planned one'],
      },
      {
        rule: 'a script is never rehearsed',
        file: restart,
        find: 'account.requiresRehearsal === true',
        put: 'false',
        test: [commandTest, 'a script never counts as rehearsed'],
      },
      {
        rule: 'no rollback follows a script',
        file: `${adopted}/remembered-roots.ts`,
        find: '&& plan.inPlace?.script === undefined',
        put: '',
        test: [commandTest, 'but not after a script'],
      },
    ],
    callSites: [
      {
        rule: 'a restart inspects the nodes',
        file: restart,
        find: 'blockers.length > 0',
        put: 'false',
        test: [commandTest, 'refuses a reboot, and no plain restart'],
      },
      {
        rule: 'a run inspects each node again',
        file: `${adopted}/adopted-target.ts`,
        find: 'guardRestarts(ports.restarts, session, plan)',
        put: 'ports.restarts',
        test: [commandTest, 'has become unsafe during a run'],
      },
      {
        rule: 'a node is inspected again after its script',
        file: blockers,
        find: '? inPlace.script !== undefined',
        put: '? false',
        test: [commandTest, 'its script has made unsafe'],
      },
      {
        rule: 'Auto Scaling is suspended again before each stop',
        file: blockers,
        find: 'await suspendGroups(account, cluster);',
        put: '',
        test: [commandTest, 'Auto Scaling is suspended'],
      },
      {
        rule: 'an upgrade obeys the recorded blockers',
        file: `${adopted}/choose-image.ts`,
        find: 'requireUpgradable(account, cluster);',
        put: '',
        test: [commandTest, 'a recorded blocker of upgrades'],
      },
      {
        rule: 'a rollback obeys the recorded blockers',
        file: `${adopted}/managed-adopted.ts`,
        find: 'requireUpgradable(account, cluster);',
        put: '',
        test: [commandTest, 'a recorded blocker of upgrades'],
      },
      {
        rule: 'a restart whose command died after its last node is not begun again',
        file: 'packages/operator/src/rollout/restart.ts',
        find: 'unreported !== null && isSame',
        put: 'false',
        test: ['packages/operator/src/commands/restart/created.test.ts', 'dies after its last node'],
      },
      {
        rule: 'a restart does not start a member that must not start',
        file: 'packages/operator/src/provisioned/engine/check-starts.ts',
        find: "isHarmless ? ''",
        put: "true ? ''",
        test: [
          'packages/operator/src/provisioned/engine/check-starts.test.ts',
          'a restart does not start such a member',
        ],
      },
    ],
  },
];
