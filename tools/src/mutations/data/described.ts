import type { DataInvariant } from '../mutation.js';

const engine = 'packages/rolling-upgrade/src';
const described = 'packages/described-service/src';
const operator = 'packages/operator/src';
const runs = `${engine}/proof/service-calls.test.ts`;
const created = `${engine}/proof/created-calls.test.ts`;
const members = `${described}/leaderless.test.ts`;
const expressions = `${described}/format/expression.test.ts`;

/** Invariants of services that a YAML file describes. */
export const describedInvariants: readonly DataInvariant[] = [
  {
    id: 'described-checks',
    rules: [
      {
        rule: 'two missing values are not equal',
        file: `${described}/format/expression.ts`,
        find: 'return value ?? undefined',
        put: 'return value',
        test: [expressions, 'does not hold'],
      },
      {
        rule: 'an error message is no empty list',
        file: `${described}/members/answer.ts`,
        find: 'rows.length === 0 &&',
        put: 'false &&',
        test: [expressions, 'by a pattern that must fit'],
      },
      {
        rule: 'an unknown check does not hold',
        file: `${described}/members/conclude.ts`,
        find: 'if (result === true) return [];',
        put: 'if (result !== false) return [];',
        test: [members, 'safeToStop blocks'],
      },
      {
        rule: 'a failed call leaves the downtime unknown',
        file: `${described}/members/sections.ts`,
        find: '{ whyDowntimeUnknown: because }',
        put: '{}',
        test: [`${described}/checks.test.ts`, 'whether downtime is unknown'],
      },
      {
        rule: "a community image fails the test of Vault's edition",
        file: 'packages/described-service/descriptions/vault.moult.yaml',
        find: 'in *+ent*) exit 0',
        put: 'in *) exit 0',
        test: [`${described}/vault.test.ts`, 'the test of the edition'],
      },
      {
        rule: 'an unchecked member is not stopped',
        file: `${engine}/decide/gates/safe-to-stop.ts`,
        find: "['it has not been checked yet']",
        put: '[]',
        test: [runs, 'reports no result'],
      },
      {
        rule: 'the run stops a member only with its downtime accepted',
        file: `${engine}/decide/gates/safe-to-stop.ts`,
        find: '!acceptedDowntime.includes(name)',
        put: 'acceptedDowntime.length === 0',
        test: [created, 'with the downtime of'],
      },
      {
        rule: 'an unknown list of downtime blocks the stop',
        file: `${described}/members/sections.ts`,
        find: ', ...blockers]',
        put: ']',
        test: [`${described}/checks.test.ts`, 'downtime'],
      },
      {
        rule: 'a silent member is not known to be down',
        file: `${engine}/decide/gates/safe-to-stop.ts`,
        find: "guest.service === 'stopped' ||",
        put: 'true ||',
        test: [runs, 'runs but does not answer'],
      },
      {
        rule: 'a finalization that times out is not abandoned',
        file: `${described}/finalization.ts`,
        find: '&& attempt.hasFailed',
        put: '&& false',
        test: [members, 'a finalization that times out'],
      },
      {
        rule: 'an unknown finalization blocks a rollback',
        file: `${described}/rules.ts`,
        find: "finalized === 'no'",
        put: "finalized !== 'yes'",
        test: [members, 'finalizing rules out'],
      },
    ],
    callSites: [
      {
        rule: 'safeToStop is checked before the calls',
        file: `${engine}/decide/steps/calls.ts`,
        find: 'settingsSafe, safeToStop]',
        put: 'settingsSafe]',
        test: [runs, 'the calls halts the run'],
      },
      {
        rule: 'safeToStop is checked right before the stop',
        file: `${engine}/decide/steps/root.ts`,
        find: 'callsInEffect, safeToStop]',
        put: 'callsInEffect]',
        test: [runs, 'reports no result'],
      },
      {
        rule: 'safeToStop is checked right before an instance is replaced',
        file: `${engine}/decide/steps/move-state.ts`,
        find: 'callsInEffect, safeToStop]',
        put: 'callsInEffect]',
        test: [created, 'a blocker after the calls'],
      },
      {
        rule: 'safeToStop is checked before a rebuild',
        file: `${engine}/decide/active.ts`,
        find: 'withNodeCalls(situation.plan, move, move.rebuild === true ? withRebuild(steps) : steps)',
        put: 'move.rebuild === true ? withRebuild(steps) : withNodeCalls(situation.plan, move, steps)',
        test: [created, 'rebuilds a running member'],
      },
      {
        rule: 'downtime is refused before data is moved',
        file: `${operator}/adopted/move-one-by-one.ts`,
        find: 'order.slice(at)',
        put: '[]',
        test: [`${operator}/adopted/move-one-by-one.test.ts`, 'downtime of the last member'],
      },
      {
        rule: 'the marker is read before the first stop',
        file: `${engine}/decide/steps/before.ts`,
        find: '    markerReadable,\n',
        put: '',
        test: [created, 'a marker that cannot be read'],
      },
      {
        rule: 'safeToUpgrade decides the version path',
        file: `${described}/rules.ts`,
        find: 'refuseUnprepared(description, { from, to, facts })',
        put: 'refuseUnprepared(description, { from, to, facts: {} })',
        test: [`${described}/checks.test.ts`, 'safeToUpgrade refuses'],
      },
      {
        rule: 'directories on several volumes are unsafe',
        file: `${described}/members/query.ts`,
        find: ', ...misplaced]',
        put: ']',
        test: [`${described}/checks.test.ts`, 'the directories'],
      },
      {
        rule: 'data outside the data volume is refused',
        file: `${operator}/adopted/survey/machines.ts`,
        find: ', ...judgeOtherData(server)',
        put: '',
        test: [`${operator}/adopted/survey/machines.test.ts`, 'data outside its directory'],
      },
      {
        rule: 'downtime is refused at planning',
        file: `${operator}/rollout/plan-rollout.ts`,
        find: 'refuseDowntime(listDowntime(seen.service, listStopped(planned, request)), acceptedDowntime);',
        put: '',
        test: [`${operator}/rollout/accepted-downtime.test.ts`, 'a plan is refused until'],
      },
      {
        rule: 'unknown downtime is refused at planning',
        file: `${operator}/rollout/plan-rollout.ts`,
        find: 'refuseUnknownDowntime(seen.service, listStopped(planned, request), intent, target.status);',
        put: '',
        test: [`${operator}/rollout/accepted-downtime.test.ts`, 'the downtime of a node is unknown'],
      },
      {
        rule: 'links in the other directories of a server are followed',
        file: 'packages/aws/src/adopted/scripts/survey.ts',
        find: 'do linked_files "$neighbour"; done',
        put: 'do :; done',
        test: ['packages/aws/src/adopted/scripts/survey-data.test.ts', 'another directory of the server'],
      },
      {
        rule: 'safeToStop is checked before data is moved',
        file: `${operator}/adopted/move-one-by-one.ts`,
        find: 'waitUntilAllHealthy(turns, node)',
        put: 'waitUntilAllHealthy(turns)',
        test: [`${operator}/adopted/move-one-by-one.test.ts`, 'not safe to stop'],
      },
    ],
  },
  {
    id: 'calls-undone',
    rules: [
      {
        rule: 'a changed setting is not saved again',
        file: `${engine}/decide/next-call.ts`,
        find: '&& pending === undefined',
        put: '',
        test: [runs, 'is not read again'],
      },
      {
        rule: 'the calls of a silent member are undone',
        file: `${engine}/decide/steps/calls.ts`,
        find: "safeToStop(here).kind === 'holds'",
        put: "!safeToStop(here).says.includes('not safe')",
        test: [runs, 'closed by its drain'],
      },
      {
        rule: 'an undo does not overtake its request',
        file: `${described}/members/changes.ts`,
        find: 'awaitBriefly(this.#underway?.attempt)',
        put: 'awaitBriefly(null)',
        test: [members, 'does not overtake'],
      },
      {
        rule: 'an undo waits for a running command',
        file: `${described}/members/changes.ts`,
        find: ', isExclusive: true',
        put: '',
        test: [members, 'an undo waits'],
      },
      {
        rule: 'no call is sent after an abort has undone it',
        file: `${engine}/decide/steps/calls.ts`,
        find: '[callsInEffect, ...',
        put: '[...',
        test: [runs, 'if an undo fails'],
      },
    ],
    callSites: [
      {
        rule: 'an intended call is undone',
        file: `${engine}/journal/step-transitions.ts`,
        find: 'addUndo(progress, fact.effect)',
        put: 'progress',
        test: [runs, 'restores every setting'],
      },
      {
        rule: 'an abort undoes the calls',
        file: `${engine}/decide/strategies.ts`,
        find: "...runCallSteps(plan, 'aborting'), ",
        put: '',
        test: [runs, 'restores every setting'],
      },
      {
        rule: 'the next plan inherits the undos',
        file: `${operator}/rollout/plan-rollout.ts`,
        find: 'undosLeft: last.progress.undos,',
        put: '',
        test: [`${operator}/rollout/plan-rollout.test.ts`, 'the undos that the last run'],
      },
    ],
  },
];
