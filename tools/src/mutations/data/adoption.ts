import type { DataInvariant } from '../mutation.js';
import { cli } from './files.js';

/** Invariants that protect the data of clusters that Moult did not create. */
export const adoptionInvariants: readonly DataInvariant[] = [
  {
    id: 'user-data',
    rules: [
      {
        rule: 'commands that format a disk are found',
        file: cli.userData,
        find: 'harmOf(line, place) ?? []',
        put: '[]',
        test: [cli.userDataTest, 'is refused'],
      },
      {
        rule: 'only a check of the disk makes formatting acceptable',
        file: cli.userData,
        find: 'checks.some((check) => guard.test(check))',
        put: 'true',
        test: [cli.userDataTest, 'is refused'],
      },
      {
        rule: 'commands that delete the data are found',
        file: cli.userData,
        find: 'removes(line.text, place)',
        put: 'false',
        test: [cli.userDataTest, 'is refused'],
      },
      {
        rule: 'cloud-init modules that format a disk are found',
        file: cli.userData,
        find: '...diskModules(text),',
        put: '',
        test: [cli.userDataTest, 'is refused where it formats'],
      },
    ],
    callSites: [
      {
        rule: 'adoption checks the user data',
        file: cli.surveyMachines,
        find: '...judgeUserData(userData, place)',
        put: '',
        test: [cli.surveyMachinesTest, 'user data is judged by where'],
      },
      {
        rule: 'the recheck includes the user data',
        file: cli.recheckInstances,
        find: '[...harms, ...other]',
        put: 'other',
        test: [cli.recheckInstancesTest, 'user data that was changed since'],
      },
      {
        rule: 'an upgrade is planned only after a recheck',
        file: cli.planAdoptedRollout,
        find: 'await refuseChanged(account, cluster);',
        put: ';',
        test: [cli.adoptedSafetyTest, 'no upgrade is planned if'],
      },
      {
        rule: 'a run rechecks each node before it stops the member',
        file: cli.adoptedRun,
        find: '{ ...ports, guests }',
        put: 'ports',
        test: [cli.adoptedSafetyTest, 'a run halts before it stops'],
      },
      {
        rule: 'a member with harmful user data is not stopped',
        file: cli.findObstacles,
        find: 'found.length > 0',
        put: 'false',
        test: [cli.findObstaclesTest, 'a member is stopped only while'],
      },
    ],
  },
  {
    id: 'adoption-blockers',
    rules: [
      {
        rule: 'a blocker prevents the adoption',
        file: cli.adopt,
        find: "findings.some(({ kind }) => kind === 'refused')",
        put: 'false',
        test: [cli.adoptTest, 'with anything refused'],
      },
      {
        rule: 'an instance belongs to one adopted cluster',
        file: cli.adopt,
        find: 'instances.includes(instance)',
        put: 'false',
        test: [cli.adoptTest, 'instances of another adopted cluster'],
      },
    ],
    callSites: [
      {
        rule: 'a blocker prevents moving the data',
        file: cli.moveRootData,
        find: "findings.some(({ kind }) => kind === 'refused')",
        put: 'false',
        test: [cli.adoptedSafetyTest, 'if the survey found a blocker'],
      },
      {
        rule: 'adopt runs the additional checks',
        file: cli.adopt,
        find: 'await furtherFindings(account, survey, request.state);',
        put: '[];',
        test: [cli.adoptTest, 'instances of another adopted cluster'],
      },
    ],
  },
];
