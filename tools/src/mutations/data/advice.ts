import type { DataInvariant } from '../mutation.js';

/** Invariants of the advice after an abort, and of the targets of a rollback. */
export const adviceInvariants: readonly DataInvariant[] = [
  {
    id: 'advice-after-abort',
    rules: [
      {
        rule: 'only an upgrade excuses a silent node',
        file: 'packages/operator/src/rollout/recovery-command.ts',
        find: "plan?.intent === 'upgrade'",
        put: 'true',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
      {
        rule: 'only the stopped node is excused',
        file: 'packages/operator/src/rollout/recovery-command.ts',
        find: 'wasStopped &&',
        put: '',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
    ],
    callSites: [
      {
        rule: 'status asks for a decision',
        file: 'packages/operator/src/rollout/idle-advice.ts',
        find: 'undecided.length === 0',
        put: 'true',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
      {
        rule: 'abort observes the nodes',
        file: 'packages/operator/src/rollout/idle-advice.ts',
        find: 'findUndecidedNodes(last, repair)',
        put: '[]',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
      {
        rule: 'a refused upgrade leads to status',
        file: 'packages/operator/src/provisioned/rollout/advise-refusal.ts',
        find: 'findUndecidedNodes(last.progress, repair).length > 0',
        put: 'false',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
      {
        rule: 'a halt blames the image only if the others answer',
        file: 'packages/rolling-upgrade/src/decide/halt-for.ts',
        find: '&& othersAnswer(situation, subject)',
        put: '',
        test: [
          'packages/operator/src/commands/follow-release-advice.test.ts',
          'no advice replaces an unreachable node',
        ],
      },
    ],
  },
  {
    id: 'own-previous-root',
    rules: [
      {
        rule: 'an unhealthy node’s image is no target',
        file: 'packages/operator/src/adopted/choose-image.ts',
        find: "place !== 'unhealthy'",
        put: 'true',
        test: ['packages/operator/src/adopted/remembered-roots.test.ts', 'passes over the faulty image'],
      },
      {
        rule: 'a silent instance may have written',
        file: 'packages/operator/src/adopted/refuse-downgrade.ts',
        find: "hasPassed(progress, node, 'mount-volume')",
        put: 'false',
        test: [
          'packages/operator/src/adopted/refuse-downgrade.test.ts',
          'unreachable after its data was mounted',
        ],
      },
    ],
    callSites: [
      {
        rule: 'each version is checked',
        file: 'packages/operator/src/adopted/managed-adopted.ts',
        find: 'await requireOwnVersions(session, wanted);',
        put: '',
        test: ['packages/operator/src/adopted/remembered-roots.test.ts', 'the downgrade rules apply'],
      },
      {
        rule: 'an unreadable history is not an empty one',
        file: 'packages/operator/src/adopted/remembered-roots.ts',
        find: 'await requireOriginalRoots(account, unknown, errors);',
        put: '',
        test: ['packages/operator/src/adopted/remembered-roots.test.ts', 'an unreadable history'],
      },
    ],
  },
];
