import type { Mutation } from '../mutation.js';

const steps = 'decide/steps/scaling-group.ts';
const withdrawal = 'decide/steps/withdraw-successor.ts';
const gates = 'decide/gates/scaling-group.ts';
const successor = 'decide/gates/successor.ts';
const proof = 'proof/scaling-group.test.ts';
const failures = 'proof/scaling-group-failures.test.ts';
const abort = 'proof/scaling-group-abort.test.ts';

/** Rules of the replacement of members through an Auto Scaling group. */
export const scalingGroupRules: readonly Mutation[] = [
  {
    rule: "a group's run is planned only for a whole cluster and group",
    file: 'plan/checks.ts',
    find: '  groupNotReady,\n  unless',
    put: '  unless',
    test: [proof, 'the plan is refused'],
  },
  {
    rule: 'every wait suspends the processes that no step needs',
    file: 'perform/observe-run.ts',
    find: 'processes.length > 0',
    put: 'false',
    test: [proof, 'a terraform apply at any time'],
  },
  {
    rule: 'a successor is launched only from the planned template and image',
    file: gates,
    find: 'source === planned && image === plan.image.id',
    put: 'true',
    test: [proof, 'would now launch version 3'],
  },
  {
    rule: 'a changed capacity halts the run',
    file: gates,
    find: 'desired === here.plan.scalingGroup?.desired ?',
    put: 'true ?',
    test: [proof, 'the desired capacity of kv is now 4'],
  },
  {
    rule: 'a successor from another image is not accepted',
    file: successor,
    find: 'image: instance.machine.image',
    put: 'image: here.plan.image.id',
    test: [proof, 'was launched from'],
  },
  {
    rule: 'a successor that unbalances the zones is not accepted',
    file: steps,
    find: 'after: [zonesBalanced, ',
    put: 'after: [',
    test: [proof, 'would unbalance the zones'],
  },
  {
    rule: 'every member lists the successor as a voter, and no peer without a vote',
    file: steps,
    find: '  successorVotes,\n  ...health',
    put: '  ...health',
    test: [proof, 'a successor is not proved'],
  },
  {
    rule: 'a successor has passed its launch hooks',
    file: steps,
    find: '  successorInService,\n  successorVotes',
    put: '  successorVotes',
    test: [proof, 'it waits for a launch hook'],
  },
  {
    rule: 'a successor has applied the entries that preceded it',
    file: successor,
    find: 'applied >= needed',
    put: 'true',
    test: [proof, 'lacks the entries that preceded it'],
  },
  {
    rule: 'the old member is removed only while its successor is proved',
    file: steps,
    find: 'before: successorGates.map(whileListed),',
    put: 'before: [],',
    test: [proof, 'a successor is not proved'],
  },
  {
    rule: 'Terminate is not resumed while the group has a surplus',
    file: gates,
    find: 'countSurplus(group) <= 0',
    put: 'true',
    test: [proof, 'has an instance too many'],
  },
  {
    rule: 'an old member that has joined again is not terminated',
    file: steps,
    find: '[oldMemberStaysOut, quorumWithoutNode,',
    put: '[quorumWithoutNode,',
    test: [proof, 'joins again'],
  },
  {
    rule: 'a repeated call does not restart its deadline',
    file: 'decide/decide-step.ts',
    find: "repeats ? { kind: 'started', at: state.at } : state",
    put: 'state',
    test: [proof, 'never takes effect'],
  },
  {
    rule: 'a successor leaves the cluster before it is terminated',
    file: withdrawal,
    find: '  withdrawMember,\n  terminateSuccessor',
    put: '  { ...withdrawMember, after: [] },\n  terminateSuccessor',
    test: [abort, 'an abort keeps all old members'],
  },
  {
    rule: 'an abort removes the peer of a successor that it could not identify',
    file: withdrawal,
    find: '  removePeer,\n  exitStandby',
    put: '  exitStandby',
    test: [abort, 'an abort keeps all old members'],
  },
  {
    rule: 'a successor is withdrawn only if the others keep their quorum',
    file: withdrawal,
    find: 'others.length >= needed',
    put: 'true',
    test: [abort, 'would lose their quorum'],
  },
  {
    rule: 'an abort removes no instance after the capacity was raised',
    file: withdrawal,
    find: 'isRaised ?',
    put: 'false ?',
    test: [abort, 'the capacity was raised'],
  },
  {
    rule: 'the launch hooks of a returning instance are completed',
    file: 'decide/steps/return-from-standby.ts',
    find: "old.lifecycle === 'Pending:Wait'",
    put: 'false',
    test: [abort, 'launch hook of an instance'],
  },
  {
    rule: 'a check that objects to a successor keeps the old member',
    file: 'decide/safe-point.ts',
    find: '&& isPausedByCheck &&',
    put: '&& false &&',
    test: [abort, 'a check that objects'],
  },
  {
    rule: 'an old instance that its group would terminate stays in standby',
    file: withdrawal,
    find: 'groupSuspended, survivesReturn]',
    put: 'groupSuspended]',
    test: [abort, 'stays in standby'],
  },
  {
    rule: 'a successor that votes is not given up for an old member that has failed',
    file: 'decide/group-site.ts',
    find: 'isVoter(node) || !isVoter(nameLatestMember(progress, node))',
    put: 'true',
    test: [failures, 'keeps the successor'],
  },
  {
    rule: "an abort keeps an instance that stands in for another node's",
    file: withdrawal,
    find: 'launched[countDeparted(here)]',
    put: 'launched[0]',
    test: [failures, 'launched for another member'],
  },
];
