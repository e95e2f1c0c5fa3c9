import type { Effect } from '../journal/effect.js';
import { subjectOf } from '../journal/progress.js';
import { findUndo } from '../journal/undos.js';
import { answerOf } from '../model/health.js';
import type { CallPoint, PendingUndo, ServiceCall } from '../model/service-call.js';
import { nodeOfSubject } from '../model/step-name.js';
import { moveOf, type Site, type Situation } from './site.js';

/** One request of a service's call. */
export type CallEffect = Extract<Effect, { kind: 'service-call' }>;

/** A rollback undoes a call from after the start before the stop, and one from after the run before the run. */
const undoneAt: Partial<Record<CallPoint, CallPoint>> = {
  'after-start': 'before-stop',
  'after-run': 'before-run',
};

/** The request that a step sends next, or repeats because its outcome is unknown. Null once all are acknowledged. */
export function nextCall(here: Site, point: CallPoint): CallEffect | null {
  const requests = listRequests(here, point);
  const state = subjectOf(here.progress, here.subject).steps[point];
  if (state === undefined || state.kind === 'started' || state.effect?.kind !== 'service-call')
    return requests[0] ?? null;
  const { effect: last, result } = state;
  if (state.kind === 'intended') return last;
  const next = requests[requests.findIndex(({ name, act }) => name === last.name && act === last.act) + 1];
  if (next === undefined) return null;
  return last.act === 'save' ? { ...next, saved: String(result['saved']) } : next;
}

function listRequests({ plan, progress, subject }: Site, point: CallPoint): readonly CallEffect[] {
  const node = nodeOfSubject(subject);
  const { calls = [] } = plan.service;
  const request = (name: string, act: CallEffect['act']): CallEffect => ({
    kind: 'service-call',
    act,
    name,
    ...(node !== null && { node }),
  });
  const isRollback = plan.intent === 'rollback';
  const isGoingBack = isRollback || (subjectOf(progress, subject).root?.course ?? 'forth') !== 'forth';
  const lasting = calls.filter((call) => isGoingBack && call.hasUndo === true && call.point in undoneAt);
  const undone = lasting.filter((call) => isRollback && undoneAt[call.point] === point).toReversed();
  // A run that forms the cluster sends these calls last, when nothing is left for a temporary change to protect.
  const isNeedless = (call: ServiceCall): boolean =>
    plan.forms === 'yes' && point === 'before-run' && call.hasUndo === true;
  const sent = calls.filter((call) => call.point === point && !lasting.includes(call) && !isNeedless(call));
  return [
    ...undone.map(({ name }) => request(name, 'undo')),
    ...sent.flatMap(({ name, hasSave }) => {
      const send = request(name, 'send');
      const pending = findUndo(progress, send);
      // Safety rule: a setting is not read again while it may be changed, because the undo would then restore the changed value.
      return hasSave === true && pending === undefined
        ? [request(name, 'save'), send]
        : [{ ...send, ...pending }];
    }),
  ];
}

/**
 * The newest pending undo. One that only a member which is down could receive is left to the run that brings it back. An abort skips those
 * at which the run has halted, so that they do not block the others.
 */
export function nextUndo(situation: Situation): CallEffect | null {
  const { plan, progress } = situation;
  const isDeliverable = ({ name, node }: PendingUndo): boolean => {
    if (node === undefined || hasJoined(situation, node)) return true;
    const { stage } = subjectOf(progress, node);
    const isDown = stage === 'out' || (stage === 'before' && moveOf(plan, node).place === 'unhealthy');
    return !isDown || plan.service.calls?.find((call) => call.name === name)?.isShared === true;
  };
  const skipped = progress.phase.kind === 'aborting' ? (progress.failedUndos ?? []) : [];
  const undo = progress.undos?.findLast((one) => isDeliverable(one) && !skipped.includes(one));
  return undo === undefined ? null : { kind: 'service-call', act: 'undo', ...undo };
}

/** Whether a member answers, and counts itself as part of the cluster. */
export function hasJoined({ plan, observation }: Situation, node: string): boolean {
  const answer = answerOf(observation, node, plan.settings.freshMs);
  return answer !== null && answer.leader !== null && (answer.sees ?? answer.voters).includes(node);
}
