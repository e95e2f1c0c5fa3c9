import type { Mutation } from '../mutation.js';

const abort = 'decide/abort-root.ts';
const deadline = 'decide/deadline.ts';
const effects = 'decide/steps/replace-root-effect.ts';
const tests = 'proof/way-back.test.ts';

/** The rules for a service that fails on a new image, and for the return to the old root volume. */
export const wayBackRules: readonly Mutation[] = [
  {
    rule: 'a restart loop fails the start on a new root',
    file: 'decide/gates/root.ts',
    find: 'if (crashed !== null) return crashed;',
    put: '',
    test: [tests, 'halts start-service with the log'],
  },
  {
    rule: 'a restart loop fails the start on a new instance',
    file: 'decide/gates/replacement.ts',
    find: 'if (crashed !== null) return crashed;',
    put: '',
    test: [tests, 'halts start-service with the log'],
  },
  {
    rule: 'a restart loop fails the proof',
    file: 'decide/gates/whole-again.ts',
    find: 'if (crashed !== null) return crashed;',
    put: '',
    test: [tests, 'halts prove, unlike a single crash'],
  },
  {
    rule: 'an abort returns a node that is out to its old root at once',
    file: 'decide/decide.ts',
    find: 'if (back !== null) return back;',
    put: '',
    test: [tests, 'returns a node that cannot start'],
  },
  {
    rule: 'an abort after a halt waits for the node that it sent back',
    file: 'journal/step-transitions.ts',
    find: '{ ...phase, after: null }',
    put: 'phase',
    test: [tests, 'returns a node that cannot start'],
  },
  {
    rule: 'an abort does not downgrade a member that serves',
    file: abort,
    find: 'memberServes(here) || servedOtherVersion(here)',
    put: 'false',
    test: [tests, 'does not downgrade a member that serves'],
  },
  {
    rule: 'an abort does not downgrade a member that has served',
    file: abort,
    find: '|| servedOtherVersion(here)',
    put: '',
    test: [tests, 'crashed after it served'],
  },
  {
    rule: 'one failed query does not send a node back',
    file: abort,
    find: 'streak.last - streak.since >= 2 * settings.freshMs &&',
    put: '',
    test: [tests, 'does not take one failed query'],
  },
  {
    rule: 'an abort waits for a new version that may be booting',
    file: abort,
    find: '&& !mayBeBooting(here)',
    put: '',
    test: [tests, 'not while it may be booting'],
  },
  {
    rule: 'the old root volume is reattached without waiting for its snapshot',
    file: effects,
    find: 'triedVolume !== true &&',
    put: 'false &&',
    test: [tests, 'is reattached while its snapshot is pending'],
  },
  {
    rule: 'an old root volume that is rejected is restored from its snapshot',
    file: effects,
    find: 'triedVolume !== true &&',
    put: '',
    test: [tests, 'if the cloud rejects the volume'],
  },
  {
    rule: 'attaching restarts no deadline',
    file: deadline,
    find: 'progress.resumedAt ?? 0',
    put: 'progress.attachedAt',
    test: [tests, 'is not restarted by a runner'],
  },
  {
    rule: 'resume restarts the deadlines',
    file: deadline,
    find: 'progress.resumedAt ?? 0',
    put: '0',
    test: [tests, 'is restarted by resume'],
  },
  {
    rule: 'a runner that finds a deadline expired gets time to finish the step',
    file: deadline,
    find: '&& observation.at - progress.attachedAt > leastMs',
    put: '',
    test: [tests, 'that expired without a runner'],
  },
];
