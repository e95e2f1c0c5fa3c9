import type { Mutation } from '../mutation.js';

const steps = 'decide/steps/restart.ts';
const gates = 'decide/gates/units.ts';
const planning = 'plan/in-place.ts';
const proof = 'proof/restart.test.ts';
const planTest = 'plan/in-place.test.ts';

/** Rules of restarts, reboots and scripts. */
export const restartRules: readonly Mutation[] = [
  {
    rule: 'a restart needs a cluster that can spare the member',
    file: planning,
    find: 'stopsVoter && !canSpareOne',
    put: 'false',
    test: [planTest, 'voters cannot spare a member'],
  },
  {
    rule: 'only the restart of unhealthy members is a repair',
    file: planning,
    find: "named.every(({ health }) => health !== 'healthy')",
    put: 'true',
    test: [planTest, 'checks delay a planned restart'],
  },
  {
    rule: 'a restart passes the gates before a stop',
    file: steps,
    find: '[...inPlaceGates, callsInEffect, safeToStop]',
    put: '[]',
    test: [proof, 'no member stops while another one is down'],
  },
  {
    rule: 'a repeated restart or reboot names the start or boot of the first',
    file: steps,
    find: 'findJournaled(here, step) ?? first',
    put: 'first',
    test: [proof, 'a reboot whose answer was lost'],
  },
  {
    rule: 'a node that is booting is not stopped for its reboot again',
    file: steps,
    find: 'if (hasLeftBoot(here))',
    put: 'if (false)',
    test: [proof, 'a reboot whose answer was lost'],
  },
  {
    rule: "a stopped member's node is rebooted only if the cluster can spare it",
    file: steps,
    find: 'canSpareNode, drained',
    put: 'drained',
    test: [proof, 'a stopped member is not rebooted'],
  },
  {
    rule: 'a member that a script has started is not rebooted unchecked',
    file: steps,
    find: 'before: [mayReboot]',
    put: 'before: []',
    test: [proof, 'a member that its script has started'],
  },
  {
    rule: 'a script runs only while its member is stopped',
    file: steps,
    find: '[staysStopped, dataSnapshotTaken]',
    put: '[dataSnapshotTaken]',
    test: [proof, 'a member that was started by hand'],
  },
  {
    rule: 'a restarted member keeps its identity',
    file: steps,
    find: 'here.move.was?.member === undefined',
    put: 'true',
    test: [proof, 'returns with another identity'],
  },
  {
    rule: 'a failed script halts the run',
    file: gates,
    find: '&& script.code === 0',
    put: '',
    test: [proof, 'halts the run, and only a resume repeats it'],
  },
  {
    rule: 'only a failure that was shown is repeated',
    file: gates,
    find: '&& here.progress.fixedGates?.includes(gate) === true',
    put: '',
    test: [proof, 'a resume after the deadline'],
  },
  {
    rule: 'the restart of a peer halts a run with a script',
    file: steps,
    find: 'after: [peersUntouched]',
    put: 'after: []',
    test: [proof, 'a script that restarts a peer'],
  },
  {
    rule: 'a member does not start beside another server on its data',
    file: steps,
    find: '[scriptFinished, noStrayServer]',
    put: '[scriptFinished]',
    test: [proof, 'another server on the member'],
  },
];
