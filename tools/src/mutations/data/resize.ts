import type { DataInvariant } from '../mutation.js';

const engine = 'packages/rolling-upgrade/src';
const operator = 'packages/operator/src';
const steps = `${engine}/decide/steps/resize.test.ts`;
const change = `${operator}/commands/apply/resize-change.test.ts`;

/** Invariants of a resize. */
export const resizeInvariants: readonly DataInvariant[] = [
  {
    id: 'resize-quorum',
    rules: [
      {
        rule: 'a member is added only to a healthy cluster',
        file: `${engine}/decide/steps/resize.ts`,
        find: 'identityMatches, othersWhole,',
        put: 'identityMatches,',
        test: [steps, 'waits while another member'],
      },
      {
        rule: 'four voters need three',
        file: `${engine}/decide/steps/resize.ts`,
        find: 'before: [othersWhole],',
        put: 'before: [],',
        test: [steps, 'waits while another member'],
      },
      {
        rule: 'a member is removed only from a healthy cluster',
        file: `${engine}/decide/steps/resize.ts`,
        find: 'othersWhole, credentialsLast,',
        put: 'credentialsLast,',
        test: [steps, 'waits while another member'],
      },
      {
        rule: 'a removal keeps the quorum',
        file: `${engine}/decide/steps/resize.ts`,
        find: '= [ quorumWithoutNode,',
        put: '= [',
        test: [steps, 'would have no quorum without it'],
      },
      {
        rule: 'a voter is never emptied',
        file: `${engine}/decide/steps/resize.ts`,
        find: 'isMemberWithData(here) ? holds(',
        put: 'false ? holds(',
        test: [steps, 'keeps its data if it loses'],
      },
      {
        rule: 'only a quorum confirms a removal',
        file: `${engine}/decide/membership.ts`,
        find: "? false : 'unknown'",
        put: '? false : false',
        test: [steps, 'while no quorum confirms'],
      },
    ],
    callSites: [
      {
        rule: 'a member is removed before it is stopped',
        file: `${engine}/decide/steps/resize.ts`,
        find: 'handOver, removeMember, stopRemoved,',
        put: 'handOver, { ...stopRemoved, before: [] }, removeMember,',
        test: [steps, 'stopped only after its removal'],
      },
      {
        rule: 'a resize upgrades no node',
        file: `${engine}/plan/plan-upgrade.ts`,
        find: 'checkResize(request, resize)',
        put: '[]',
        test: [steps, 'refused together with an upgrade'],
      },
      {
        rule: 'rollback never resizes',
        file: `${operator}/commands/rollback/run.ts`,
        find: 'previous.definition.nodes !== current.definition.nodes',
        put: 'false',
        test: [change, 'never undone by rollback'],
      },
    ],
  },
  {
    id: 'removed-volumes',
    rules: [
      {
        rule: 'a removed volume is not deleted',
        file: `${operator}/provisioned/terraform/guard.ts`,
        find: "action === 'forget' && forget",
        put: 'forget',
        test: [change, 'the guard lets only'],
      },
      {
        rule: 'the instance goes before the volume',
        file: `${operator}/provisioned/rollout/end-resize.ts`,
        find: 'left.length > 0',
        put: 'false',
        test: [change, 'node that has an instance'],
      },
      {
        rule: 'a removed volume is not imported',
        file: `${operator}/provisioned/stack/clear-orphans.ts`,
        find: '&& one.node !== removedNode',
        put: '',
        test: [change, 'not imported again'],
      },
    ],
    callSites: [
      {
        rule: 'a volume is retagged before it is forgotten',
        file: `${operator}/provisioned/rollout/end-resize.ts`,
        find: 'await markVolumesRemoved(ec2Reads, volumes);',
        put: '',
        test: [change, 'retags the surplus volumes'],
      },
    ],
  },
];
