import type { DataInvariant } from '../mutation.js';
import { operator } from './files.js';

/** Invariants that protect the data of clusters that Moult did not create. */
export const adoptionInvariants: readonly DataInvariant[] = [
  {
    id: 'user-data',
    rules: [
      {
        rule: 'commands that format a disk are found',
        file: operator.userData,
        find: 'findHarm(line, place, harms) ?? []',
        put: '[]',
        test: [operator.userDataTest, 'is refused'],
      },
      {
        rule: 'only a check of the disk makes formatting acceptable',
        file: 'packages/operator/src/adopted/survey/script-harms.ts',
        find: 'checks.some((check) => guard.test(check))',
        put: 'true',
        test: [operator.userDataTest, 'is refused'],
      },
      {
        rule: 'commands that delete the data are found',
        file: 'packages/operator/src/adopted/survey/script-harms.ts',
        find: 'removes(line.text, place)',
        put: 'false',
        test: [operator.userDataTest, 'is refused'],
      },
      {
        rule: 'cloud-init modules that format a disk are found',
        file: operator.userData,
        find: '...diskModules(text),',
        put: '',
        test: [operator.userDataTest, 'is refused if it formats the disk unconditionally'],
      },
    ],
    callSites: [
      {
        rule: 'adoption checks the user data',
        file: operator.surveyMachines,
        find: 'judgeUserData(userData, place, services)',
        put: '[]',
        test: [operator.surveyMachinesTest, 'user data is checked against the location of the data'],
      },
      {
        rule: 'the recheck includes the user data',
        file: operator.recheckInstances,
        find: "[...limitTo('upgrade', harms), ...other]",
        put: 'other',
        test: [operator.recheckInstancesTest, 'user data that changed after adoption is checked again'],
      },
      {
        rule: 'an upgrade is planned only after a recheck',
        file: operator.adoptedTarget,
        find: 'await refuseObstacles(account, cluster);',
        put: ';',
        test: [operator.adoptedSafetyTest, 'no upgrade is planned if'],
      },
      {
        rule: 'a run rechecks each node before it stops the member',
        file: operator.adoptedTarget,
        find: 'ports: { ...ports, guests, ...restarts }',
        put: 'ports',
        test: [operator.adoptedSafetyTest, 'a run halts before it stops'],
      },
      {
        rule: 'a member with harmful user data is not stopped',
        file: operator.findObstacles,
        find: 'found.length > 0',
        put: 'false',
        test: [operator.findObstaclesTest, 'a member is stopped only while'],
      },
    ],
  },
  {
    id: 'scaling-groups',
    rules: [
      {
        rule: 'active processes are suspended',
        file: operator.suspendedGroups,
        find: 'await client.hold(active);',
        put: '',
        test: [operator.suspendedGroupsTest, 'suspended by their owner'],
      },
      {
        rule: 'a group with an unhealthy node is not resumed',
        file: operator.suspendedGroups,
        find: 'refuseUnhealthy(groups, cluster, noted, account.region);',
        put: '',
        test: [operator.suspendedGroupsTest, 'load balancer rejects'],
      },
      {
        rule: 'a load balancer gets time before health checks resume',
        file: operator.suspendedGroups,
        find: 'balanced.length > 0',
        put: 'false',
        test: [operator.suspendedGroupsTest, 'resume one after the other'],
      },
      {
        rule: 'a later run keeps the suspension',
        file: operator.suspendedGroups,
        find: '(await readNote(account, cluster))[0]?.holder === noted[0]?.holder',
        put: 'true',
        test: [operator.suspendedGroupsTest, 'run that began during the wait'],
      },
      {
        rule: 'a running instance refresh is a blocker',
        file: operator.groupBlockers,
        find: "refresh === 'running'",
        put: 'false',
        test: [operator.suspendedGroupsTest, 'no upgrade is planned'],
      },
      {
        rule: 'a node that its group may terminate is a blocker',
        file: operator.groupBlockers,
        find: ', ...leavingNodes(group, cluster, region)',
        put: '',
        test: [operator.suspendedGroupsTest, 'no upgrade is planned'],
      },
    ],
    callSites: [
      {
        rule: 'a run suspends the groups before each stop',
        file: operator.adoptedTarget,
        find: 'suspendingBeforeStop(checked, account, cluster)',
        put: 'checked',
        test: [operator.suspendedGroupsTest, 'resumed during a run'],
      },
      {
        rule: 'a run checks the groups before each stop',
        file: operator.adoptedTarget,
        find: 'of)),\n        ...(await findGroupBlockers(account, cluster)),',
        put: 'of)),',
        test: [operator.suspendedGroupsTest, 'begins after the plan'],
      },
      {
        rule: 'moving the data checks the groups',
        file: operator.moveRootData,
        find: 'await findGroupBlockers(account, found)',
        put: '[]',
        test: [operator.suspendedGroupsTest, 'data is not moved'],
      },
      {
        rule: 'moving the data suspends the groups',
        file: operator.moveRootData,
        find: 'await withGroupsSuspended(account, cluster, { work: move, isOver: () => true });',
        put: 'await move();',
        test: [operator.suspendedGroupsTest, 'before data is moved'],
      },
    ],
  },
  {
    id: 'adoption-blockers',
    rules: [
      {
        rule: 'a blocker prevents the adoption',
        file: operator.adopt,
        find: 'listUsable(surveyed).length === 0',
        put: 'false',
        test: [operator.adoptTest, 'with a blocker, there is no prompt and nothing is written'],
      },
      {
        rule: 'an instance belongs to one adopted cluster',
        file: operator.adopt,
        find: 'instances.includes(instance)',
        put: 'false',
        test: [operator.adoptTest, 'instances of another adopted cluster'],
      },
    ],
    callSites: [
      {
        rule: 'a blocker prevents moving the data',
        file: operator.moveRootData,
        find: "findings.some(({ kind }) => kind === 'refused')",
        put: 'false',
        test: [operator.adoptedSafetyTest, 'if the survey found a blocker'],
      },
      {
        rule: 'adopt runs the additional checks',
        file: operator.adopt,
        find: 'await collectFurtherFindings(account, survey, request.state);',
        put: '[];',
        test: [operator.adoptTest, 'instances of another adopted cluster'],
      },
    ],
  },
];
