import { hasPassed, subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import type { CallPoint } from '../../model/service-call.js';
import type { StepName } from '../../model/step-name.js';
import type { Move, Plan } from '../../plan/plan.js';
import { describeSilencing, findSilencingCall } from '../silencing-call.js';
import { othersWhole } from '../gates/others-whole.js';
import { noEmptyStart, sameMember, servesFromItsData } from '../gates/root.js';
import { callsInEffect, isAlreadyDown, safeToStop } from '../gates/safe-to-stop.js';
import { settingsSafe } from '../gates/safety.js';
import { type CallEffect, hasJoined, nextCall, nextUndo } from '../next-call.js';
import { type Gate, type NodeSite, nodeSite, type Site, type Situation, type Step } from '../site.js';
import { isUnnecessary } from './before.js';
import { isStillDown } from './move-state.js';

const on = 'calls-sent';

const requestNames = {
  save: 'the read before the call',
  send: 'the call',
  undo: 'the undo of the call',
} as const;

/** A step that sends requests one after the other, each only while its gates hold. */
function sending<Here>(
  name: StepName,
  act: (here: Here) => CallEffect | null,
  before: readonly Gate<Here>[] = [],
): Step<Here> {
  const allSent = (here: Here): Verdict => {
    const next = act(here);
    return next === null
      ? holds(on, 'no call is left')
      : notYet(on, `${requestNames[next.act]} "${next.name}" has not finished`);
  };
  return { name, before, act, after: [allSent], acts: 'on-this-look', shownBy: 'a-later-look', seen: 'once' };
}

const undoAll = sending<Site>('undo-calls', nextUndo);

const beforeRun = sending<Site>('before-run', (here) => nextCall(here, 'before-run'), [
  callsInEffect,
  settingsSafe,
]);

/** A cluster that is created or restarted gets the lasting ones of these calls once it is up, because they may create what a marker needs. */
const beforeFirstRun: Step<Site> = { ...beforeRun, before: [] };

const afterRun = sending<Site>('after-run', (here) => nextCall(here, 'after-run'));

/** A drained member is as good as stopped, so these hold for every request. `take-down` checks them again. */
const mayPrepare: readonly Gate<NodeSite>[] = [othersWhole, settingsSafe, safeToStop].map(
  (gate) => (here) => (hasStopped(here) ? notApplicable(on) : gate(here)),
);

const preparing = sending<NodeSite>(
  'before-stop',
  (here) => (hasStopped(here) || isAlreadyDown(here) ? null : nextCall(here, 'before-stop')),
  [callsInEffect, ...mayPrepare],
);

const beforeStop: Step<NodeSite> = { ...preparing, after: [...mayPrepare, ...preparing.after] };

/** Comes before the health gates, which may hold only once a restriction is lifted. */
const afterStart = sending<NodeSite>(
  'after-start',
  (here) => ownUndo(here) ?? nextCall(here, 'after-start'),
  [memberJoined, earlierCallsSent('after-start')],
);

const afterStartInPlace: Step<NodeSite> = {
  ...afterStart,
  before: [noEmptyStart, servesFromItsData, ...afterStart.before],
};

/** Comes after the health gates, so that a member takes on work, such as leading its shards, only once it has all of its data. */
const afterCatchUp = sending<NodeSite>('after-catch-up', (here) => nextCall(here, 'after-catch-up'), [
  earlierCallsSent('after-catch-up'),
]);

/** The steps that return a prepared node to normal service, after which it starts over. */
export const unpreparingSteps: readonly Step<NodeSite>[] = [
  { ...sending<NodeSite>('undo-calls', undoPreparation), after: [preparationUndone] },
];

/** The undo records the call that silenced the member, because the member answers again once that is undone. */
function undoPreparation(here: NodeSite): CallEffect | null {
  const [undo, silencedBy] = [ownUndo(here), findSilencingCall(here)];
  return undo === null || silencedBy === undefined ? undo : { ...undo, silencedBy };
}

/** Gate: the node starts over. If a call has silenced its member, that would only recur, so the run halts until it is resumed. */
function preparationUndone(here: NodeSite): Verdict {
  if (ownUndo(here) !== null) return notYet(on, 'its calls are not undone yet');
  const { progress, subject } = here;
  const call = findSilencingCall(here);
  const isResumed = (progress.fixedAt ?? 0) > (subjectOf(progress, subject).steps['undo-calls']?.at ?? 0);
  if (call === undefined || isResumed)
    return reopen(on, 'save-snapshot', 'its calls are undone, because it is not stopped now');
  return no(
    on,
    `${subject} ${describeSilencing(here, call)}, so its calls are undone. A member must answer until it is stopped: correct or remove that call`,
  );
}

/** The node whose calls before the stop must be undone now, because it is blocked, or is not the `next` one to stop. */
export function findNodeToUnprepare(situation: Situation, next: Move | undefined): Move | undefined {
  const { plan, progress } = situation;
  const own = (progress.undos ?? []).filter((undo) => progress.plan?.undosLeft?.includes(undo) !== true);
  return plan.moves.find((move) => {
    const { node } = move;
    const { stage, steps } = subjectOf(progress, node);
    const isPrepared = own.some((undo) => undo.node === node);
    return (
      stage === 'before' &&
      ('undo-calls' in steps || (isPrepared && (node !== next?.node || isBlocked(nodeSite(situation, move)))))
    );
  });
}

/** How long a prepared node waits until it is safe to stop (ms). Its own calls may be the cause, as when new replicas cannot be allocated. */
const preparedMs = 60_000;

/**
 * Safety rule: a member that does not answer counts as blocked too, because a drain may close the API that its checks need. A call that may
 * still be running is given up only after the run has halted at it.
 */
function isBlocked(here: NodeSite): boolean {
  const { progress, observation, subject, failures = [] } = here;
  const state = subjectOf(progress, subject).steps['before-stop'];
  if (state === undefined || safeToStop(here).kind === 'holds') return false;
  if (state.kind === 'intended') return (progress.fixedAt ?? 0) > state.at;
  if (failures.some(({ node, kind }) => node === subject && kind === 'silenced')) return true;
  const since = state.kind === 'acted' ? (state.answeredAt ?? state.at) : state.at;
  return observation.at - since > preparedMs;
}

/** Adds the steps that the service's own calls and checks need to those of a node. */
export function withNodeCalls(
  plan: Plan,
  move: Move,
  steps: readonly Step<NodeSite>[],
): readonly Step<NodeSite>[] {
  const { calls = [], checksStop } = plan.service;
  const hasCallAt = (point: CallPoint): boolean => calls.some((call) => call.point === point);
  const hasCalls = plan.undosLeft !== undefined || hasCallAt('before-stop') || hasCallAt('after-start');
  return steps.flatMap((step) => {
    if (step.name === 'take-down' && plan.forms === 'no' && (hasCalls || checksStop === true))
      return [beforeStop, step];
    // A member that starts for the first time has no earlier state to return to.
    if (step.name !== 'prove' || move.change === 'join') return [step];
    const started = plan.strategy === 'replace-root-volume' ? afterStartInPlace : afterStart;
    return [...(hasCalls ? [started] : []), step, ...(hasCallAt('after-catch-up') ? [afterCatchUp] : [])];
  });
}

/** The cluster-wide steps that the service's own calls need. A run first undoes what an aborted one has left. */
export function runCallSteps(
  { service: { calls = [] }, undosLeft, forms }: Plan,
  when: 'opening' | 'closing' | 'aborting',
): readonly Step<Site>[] {
  // No member can receive a call before the cluster has formed.
  if (forms === 'yes' && when === 'opening') return [];
  const hasRunCalls = calls.some(({ point }) => point.endsWith('run'));
  const mayOwe =
    undosLeft !== undefined || (when !== 'opening' && calls.some(({ hasUndo }) => hasUndo === true));
  const own = { opening: [beforeRun], closing: [forms === 'yes' ? beforeFirstRun : afterRun], aborting: [] }[
    when
  ];
  return [...(mayOwe ? [undoAll] : []), ...(hasRunCalls ? own : [])];
}

/** The node's newest pending undo, whether or not its member answers. */
function ownUndo({ progress, subject }: NodeSite): CallEffect | null {
  const undo = progress.undos?.findLast(({ node }) => node === subject);
  return undo === undefined ? null : { kind: 'service-call', act: 'undo', ...undo };
}

/** Whether the member is down, and no gate that protects a running one may delay its return. */
function hasStopped(here: NodeSite): boolean {
  return isStillDown(here) || isUnnecessary(here);
}

/** Gate: nodes that start together get their calls in turn, because a driver follows only one request at a time. */
function earlierCallsSent(point: CallPoint): Gate<NodeSite> {
  return ({ plan, progress, move }) => {
    const first = plan.moves.find(
      ({ node, change }) => change === 'return' && !hasPassed(progress, node, point),
    );
    return plan.forms === 'no' || first === undefined || first.node === move.node
      ? notApplicable(on)
      : notYet(on, `${first.node} gets its calls first`);
  };
}

/** Gate: the same member answers again, and counts itself as part of the cluster. */
function memberJoined(here: NodeSite): Verdict {
  return hasJoined(here, here.subject)
    ? sameMember(here)
    : notYet(on, `${here.subject} has not joined the cluster yet`);
}
