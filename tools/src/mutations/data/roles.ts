import type { DataInvariant } from '../mutation.js';

const switchover = 'packages/operator/src/rollout/switchover';
const command = 'packages/operator/src/commands/switchover';
const decisionTests = `${switchover}/decide-switchover.test.ts`;
const flowTests = `${switchover}/switch-over.test.ts`;
const commandTests = `${command}/run.test.ts`;

/** Invariants of clusters whose nodes have different roles. */
export const roleInvariants: readonly DataInvariant[] = [
  {
    id: 'own-unit',
    rules: [
      {
        rule: 'a different unit is recorded',
        file: 'packages/operator/src/adopted/survey/survey-cluster.ts',
        find: 'server.unit === clusterUnit',
        put: 'true',
        test: ['packages/operator/src/adopted/other-service.test.ts', 'records its unit'],
      },
    ],
    callSites: [
      {
        rule: 'the stop uses the unit of the node',
        file: 'packages/aws/src/adopted/guests.ts',
        find: 'node.unit ?? ',
        put: '',
        test: ['packages/aws/src/adopted/node-unit.test.ts', 'through its own unit'],
      },
      {
        rule: 'the status uses the unit of the node',
        file: 'packages/aws/src/adopted/adopted-observer.ts',
        find: '[node.unit ?? ',
        put: '[',
        test: ['packages/aws/src/adopted/node-unit.test.ts', 'through its own unit'],
      },
      {
        rule: 'every unit gets a trial boot',
        file: 'packages/operator/src/adopted/require-safe-image.ts',
        find: 'splitByUnit(candidate.cluster)) await requireSafeUnit',
        put: '[candidate.cluster]) await requireSafeUnit',
        test: ['packages/operator/src/adopted/require-safe-image.test.ts', 'the unit of every role'],
      },
    ],
  },
  {
    id: 'switchover',
    rules: [
      {
        rule: 'a switchover needs the other members healthy',
        file: `${switchover}/decide-switchover.ts`,
        find: 'unhealthy.length > 0',
        put: 'false',
        test: [decisionTests, 'but the leader must be healthy'],
      },
      {
        rule: 'a switchover needs one agreed leader',
        file: `${switchover}/decide-switchover.ts`,
        find: 'new Set(reported).size === 1',
        put: 'true',
        test: [decisionTests, 'disagree on the leader'],
      },
      {
        rule: 'an unsafe setting refuses a switchover',
        file: `${switchover}/decide-switchover.ts`,
        find: 'unsafe.length > 0',
        put: 'false',
        test: [decisionTests, 'an unsafe setting'],
      },
      {
        rule: 'a barred member does not become the leader',
        file: `${switchover}/decide-switchover.ts`,
        find: 'answer.mayLead === false',
        put: 'false',
        test: [decisionTests, 'a barred member'],
      },
      {
        rule: 'a member without a vote does not become the leader',
        file: `${switchover}/decide-switchover.ts`,
        find: 'answer?.voters.includes(node) !== true',
        put: 'answer === undefined',
        test: [decisionTests, 'a barred member'],
      },
      {
        rule: 'a lagging member does not become the leader',
        file: `${switchover}/decide-switchover.ts`,
        find: 'lag > maxLag',
        put: 'false',
        test: [decisionTests, 'a lagging member'],
      },
      {
        rule: 'a member with other data does not become the leader',
        file: `${switchover}/decide-switchover.ts`,
        find: 'leader.digest === candidate.digest',
        put: 'true',
        test: [decisionTests, 'a lagging member'],
      },
      {
        rule: "the new leader's image fits the data",
        file: `${switchover}/decide-switchover.ts`,
        find: 'lost.length === 0',
        put: 'true',
        test: [flowTests, 'whose image lacks'],
      },
      {
        rule: 'a switchover succeeds only if the members report the candidate',
        file: `${switchover}/switch-over.ts`,
        find: 'if (leader === to) return null;',
        put: "if (leader === to || end.kind === 'moved') return null;",
        test: [flowTests, 'fails unless the members report'],
      },
      {
        rule: 'a switchover ends with healthy members',
        file: `${switchover}/transfer-leadership.ts`,
        find: 'problems.length > 0',
        put: 'false',
        test: [flowTests, 'waits for the former leader'],
      },
    ],
    callSites: [
      {
        rule: 'a switchover checks the cluster',
        file: `${switchover}/decide-switchover.ts`,
        find: 'findClusterObstacle(seen, leader) ??',
        put: '',
        test: [decisionTests, 'but the leader must be healthy'],
      },
      {
        rule: "a switchover checks the candidate's image",
        file: `${switchover}/switch-over.ts`,
        find: 'await requireImageFit(switching, move);',
        put: '',
        test: [flowTests, 'whose image lacks'],
      },
      {
        rule: 'a switchover is assessed again under the lease',
        file: `${switchover}/switch-over.ts`,
        find: 'await assess(switching, shown.to)',
        put: 'shown',
        test: [flowTests, 'a change during the prompt'],
      },
      {
        rule: 'every request for a transfer follows a decision',
        file: `${switchover}/transfer-leadership.ts`,
        find: "decision.kind === 'refused'",
        put: 'false',
        test: [flowTests, 'no request is repeated'],
      },
      {
        rule: "the members' report decides a switchover",
        file: `${switchover}/switch-over.ts`,
        find: 'if (failure !== null) throw failure;',
        put: '',
        test: [flowTests, 'fails unless the members report'],
      },
      {
        rule: 'a switchover holds the lease',
        file: `${switchover}/switch-over.ts`,
        find: 'await withOperation(scope, runner,',
        put: 'await ((work) => work({ still: async () => {} }))(',
        test: [flowTests, 'holds the lease'],
      },
      {
        rule: 'a switchover of an adopted cluster is admitted',
        file: `${command}/../execute.ts`,
        find: 'await admitCommand(createAdoptedScope(',
        put: 'void (createAdoptedScope(',
        test: [commandTests, 'during an unfinished run'],
      },
    ],
  },
];
