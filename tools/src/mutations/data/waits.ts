import type { DataInvariant } from '../mutation.js';
import { target } from './target.js';

const [engine, operator] = ['packages/rolling-upgrade/src', 'packages/operator/src'];
const inEngine = (file: string): ReturnType<typeof target> =>
  target(`${engine}/${file}.ts`, `${engine}/proof/failed-members`);
const inOperator = (file: string): ReturnType<typeof target> =>
  target(`${operator}/${file}.ts`, `${operator}/commands/state-advice`);

const failures = inEngine('model/failures');

const ofMistakes = (file: string): ReturnType<typeof target> =>
  target(`${engine}/${file}.ts`, `${engine}/proof/description-mistakes`);
const described = 'packages/described-service/src';
const inDriver = (file: string): ReturnType<typeof target> =>
  target(`${described}/${file}.ts`, `${described}/members/missing-paths`);
const [mistakes, paths] = [ofMistakes('decide/description-mistakes'), inDriver('members/missing-paths')];

/** Invariants of the waits that end early, and of the advice that follows. */
export const waitInvariants: readonly DataInvariant[] = [
  {
    id: 'waits-end-on-evidence',
    rules: [
      failures('a missing listing is no evidence', 'states.length > 0 &&', '', 'a missing listing'),
      failures('a stall excuses a crash', "kind === 'volume-stalled' ||", '', 'a missing listing'),
      failures('only some problems last', 'lastingKinds.has(kind)', 'true', 'a run outwaits'),
      failures(
        'a failure is confirmed',
        'confirmFailureMs = 20_000',
        'confirmFailureMs = 0',
        'a run outwaits',
      ),
      inEngine('perform/monitor')('progress is no failure', '!advancing.has(node)', 'true', 'a run outwaits'),
      inEngine('decide/failed-members')(
        'a call needs the quorum',
        'needsQuorum &&',
        'false &&',
        'needs the quorum',
      ),
      inOperator('adopted/refuse-stranded')(
        'a terminated instance allows an abort',
        'isGone(instances, node)',
        'false',
        'the net holds',
      ),
      inEngine('journal/step-transitions')(
        'a second stop takes new snapshots',
        '!startsOver(subject, step)',
        'true',
        'snapshotted again',
      ),
      target(
        `${operator}/rollout/diagnosis/member-inspector.ts`,
        `${operator}/rollout/diagnosis/member-inspector`,
      )('a finding expires', 'at < inspection.expiresAt', 'true', 'a finding expires'),
      mistakes('a path gets two elections', '2 * (electionTimeoutMs ?? queryMs) +', '', 'is outwaited for'),
      mistakes('every member lacks the value', 'messages.length < nodes.length', 'false', 'is outwaited for'),
      mistakes('a member may recover for long', 'isNewCluster(plan) ?', 'true ?', 'if it blocks'),
      mistakes('a marker must be written', 'hasWrittenMarker(situation) ?', 'true ?', 'for a marker'),
      mistakes('a stop may change the answers', 'isUntouched(situation) ?', 'true ?', 'if it blocks'),
      mistakes(
        'an SSH timeout blames no drain',
        '|| guestOf(here, here.move.from) === null',
        '',
        'may be followed',
      ),
      mistakes('a drain gets two queries', '2 * (plan.service.queryMs ?? 0)', '0', 'may be followed'),
      ofMistakes('model/failures')(
        'three exits count',
        'confirmingExits = 3',
        'confirmingExits = 2',
        'are outwaited',
      ),
      ofMistakes('decide/failed-members')(
        'peers may be starting',
        'hasFinishedStart(situation, node))',
        'true)',
        'are outwaited',
      ),
      paths('a start excuses a path', '&& !isExplained(description, respondent)', '', 'no path is blamed'),
      paths(
        'an empty list is a value',
        '!isPath(source) || endsInEmptyList(answers, source)',
        'false',
        'no path is blamed',
      ),
      ofMistakes('decide/failed-members')(
        'only described services count exits',
        'isDescribed(plan.service) && expectedMembers',
        'expectedMembers',
        'in a built-in service',
      ),
      target(`${operator}/rollout/stopped-run-advice.ts`, `${operator}/rollout/stopped-run-advice`)(
        'healthy members cure no description',
        '|| isDescriptionMistake(halt)',
        '',
        'change the advice',
      ),
      paths('a failed read blames no marker', "&& !('error' in marker)", '', 'no path is blamed'),
      paths('rows are alternatives', 'rows.includes(undefined)', 'first === undefined', 'no path is blamed'),
      paths(
        'a false check excuses a path',
        'testCondition(answers, condition) === false',
        'false',
        'no path is blamed',
      ),
      inDriver('members/find-mistake')(
        'every member is compared',
        'states.length < nodes.length',
        'false',
        'no path is blamed',
      ),
      inDriver('members/state')(
        'an initialization excuses a path',
        'isStarting ?? unfinished',
        'isStarting',
        'is sealed',
      ),
    ],
    callSites: [
      inEngine('decide/decide-step')(
        'a wait asks',
        'haltForFailures(situation, { subject, step: step.name, open })',
        'null',
        'halts within 30 s',
      ),
      ofMistakes('decide/failed-members')(
        'the paths are judged',
        'listUnfitMembers(situation)',
        '[] as never[]',
        'halts a creation',
      ),
      ofMistakes('decide/failed-members')(
        'a drain is judged',
        '?? findSilencedMember(situation, node)',
        '',
        'silences its member',
      ),
      ofMistakes('decide/steps/calls')(
        'a silencing drain is undone',
        "kind === 'silenced'",
        'false',
        'silences its member',
      ),
      inDriver('observe')(
        'the driver reports a path',
        '...(missingPath && { missingPath }),',
        '',
        'is named with its file',
      ),
      inEngine('perform/run')('an abort continues', 'abort === null ||', 'true ||', 'one abort ends'),
      inOperator('commands/apply/settings-restarts')(
        'the settings ask',
        'listFailures(seen)',
        '[]',
        'the net holds',
      ),
      inOperator('rollout/finalize')(
        'a finalization asks',
        'listFailures(observation)',
        '[]',
        'the net holds',
      ),
      inOperator('backup/restore-stages')(
        'a restore asks',
        'this.#failureWatch.confirm(seen.at, failures)',
        '[]',
        'the net holds',
      ),
    ],
  },
  {
    id: 'advice-from-state',
    rules: [
      inEngine('decide/steps/cluster')(
        'a spare has no volume',
        '&& attachment.instance !== id',
        '',
        'is no spare',
      ),
      inOperator('provisioned/rollout/node-advice')(
        'a rollback is finished',
        "record.direction === 'back'",
        'false',
        'after an aborted rollback',
      ),
      inOperator('provisioned/rollout/node-advice')(
        'one crash undoes no rollback',
        'blaming = directions.isBack',
        'blaming = false',
        'the net holds',
      ),
      inOperator('rollout/recovery-command')(
        'an aborted rollback is not undone',
        "upgrade.command !== 'apply'",
        'true',
        'the net holds',
      ),
      inOperator('provisioned/rollout/member-advice')(
        'a dropped member keeps its data',
        'phase.left.includes(node)',
        'true',
        'the net holds',
      ),
      inOperator('provisioned/rollout/repair-advice')(
        'only a minority gets a trial',
        'failing < service.members.length / 2',
        'true',
        'most members crash',
      ),
    ],
    callSites: [
      inOperator('rollout/status')(
        'status names the differences',
        ': differences?.next',
        ': undefined',
        'names a spare instance',
      ),
      inOperator('provisioned/rollout/node-advice')(
        'an image is blamed',
        'blameImage(repair, seen, placed, directions)',
        'repair',
        'whose image fails',
      ),
    ],
  },
];
