import { hasPassed, subjectOf } from '../journal/progress.js';
import { isHealthyVoter } from '../model/health.js';
import type { NodeSpec } from '../model/release.js';
import { opening, type Subject } from '../model/step-name.js';
import type { Move } from '../plan/plan.js';
import { healthyMember } from '../plan/traits.js';
import { halfConverted } from './data-site.js';
import { unfenced } from './gates/fenced.js';
import { findInstance, listNewInstances } from './group-site.js';
import {
  expectedMembers,
  oldInstances,
  movesOf,
  nodeSite,
  nodesOut,
  replacementOf,
  type Situation,
} from './site.js';

/** The safety notes of a halt: where the node's data is and which instances exist, based on the last observation and the journal. */
export function whatIsSafe(situation: Situation, subject: Subject): readonly string[] {
  const undos = (situation.progress.undos ?? []).map(
    ({ name }) => `The call ${name} may still be in effect. An abort or the next run undoes it.`,
  );
  return [
    ...ofNodes(situation, subject),
    ...ofData(situation),
    ...absenceWarning(situation),
    ...undos,
    ...warnOfUnsentCalls(situation, subject),
  ];
}

/** A later run skips a node that is up to date, and so its calls. */
function warnOfUnsentCalls({ plan, progress }: Situation, subject: Subject): readonly string[] {
  const { steps } = subjectOf(progress, subject);
  const names = (plan.service.calls ?? []).flatMap(({ name, point }) =>
    point.startsWith('after') && point in steps && !hasPassed(progress, subject, point) ? name : [],
  );
  return names.length === 0
    ? []
    : [`Only a resume completes these calls; after an abort, send them yourself: ${names.join(', ')}.`];
}

/** The safety note for a partly done data conversion. */
function ofData(situation: Situation): readonly string[] {
  const half = halfConverted(situation);
  if (half === null) return [];
  return [
    half === opening
      ? 'The members return to the unconverted data one at a time; later writes stay on their volumes.'
      : hasPassed(situation.progress, half, 'convert-data')
        ? 'The data is converted. Members that still run the old version keep their data, and get a copy.'
        : 'If the conversion fails, the member reverts its data automatically; writes are unavailable until it is done.',
  ];
}

/** The service's warning about how long a node may stay down, if one is down. */
function absenceWarning(situation: Situation): readonly string[] {
  const { plan, observation } = situation;
  const { longAbsence } = plan.service;
  if (longAbsence === undefined || plan.forms === 'yes') return [];
  const isOut = nodesOut(situation).some((name) => !isHealthyVoter(observation, name, plan.settings.freshMs));
  return isOut ? [longAbsence] : [];
}

function ofNodes(situation: Situation, subject: Subject): readonly string[] {
  const { plan, observation } = situation;
  const node = plan.nodes.find((one) => one.name === subject);
  const move = movesOf(situation).find((one) => one.node === subject);
  const others = plan.forms === 'yes' ? [] : nodesOut(situation).filter((name) => name !== subject);
  const outToo = others.map((name) =>
    isHealthyVoter(observation, name, plan.settings.freshMs)
      ? `${name} is in progress and is ${healthyMember(plan.service)}.`
      : `${name} is out, and is kept as it is.`,
  );
  if (node === undefined || move === undefined)
    return outToo.length === 0 ? [describeOthers(situation)] : outToo;
  if (plan.resize !== undefined)
    return [
      `No node is replaced, and ${node.volume} of ${node.name} is kept. An abort leaves the cluster at the size that it has reached.`,
    ];
  if (plan.strategy === 'group') return ofGroup(situation, move);
  const own = plan.strategy === 'restart' ? ofRestart(situation, subject) : ofNode(situation, node, move);
  return [...own, ...outToo];
}

/** The note for a run that has no node out itself. Members may be down nevertheless. */
function describeOthers(situation: Situation): string {
  const { plan, observation } = situation;
  const down = expectedMembers(situation).filter(
    (name) => !isHealthyVoter(observation, name, plan.settings.freshMs),
  );
  return down.length === 0
    ? 'No node is out.'
    : `The run has stopped no node. Not healthy: ${down.join(', ')}.`;
}

function ofGroup(situation: Situation, { node, from }: Move): readonly string[] {
  const { plan, progress, observation } = situation;
  const isVoter = isHealthyVoter(observation, node, plan.settings.freshMs);
  const lifecycle = findInstance(situation, from)?.lifecycle ?? 'no longer in the group';
  const successors = listNewInstances(situation).map(({ id }) => id);
  const state = isVoter ? 'is a healthy voter' : 'is not healthy';
  return [
    `${node} ${hasPassed(progress, node, 'remove-member') ? 'has left the cluster' : state}, and its instance ${from ?? ''} is ${lifecycle}.`,
    successors.length === 0 ? 'It has no successor.' : `Its successor is on ${successors.join(', ')}.`,
  ];
}

function ofRestart({ plan, progress, observation }: Situation, node: string): readonly string[] {
  const { stage, steps } = subjectOf(progress, node);
  if (stage === 'before') return [`${node} was not taken down.`];
  const snapshot = steps['snapshot-volume'];
  const all = snapshot?.kind === 'passed' ? snapshot.result['all'] : undefined;
  return [
    isHealthyVoter(observation, node, plan.settings.freshMs)
      ? `${node} is ${healthyMember(plan.service)}; no other node is touched until the run continues.`
      : `${node} is out; no other node is touched until it is back.`,
    all === undefined
      ? 'It keeps its instance and its volumes.'
      : `The snapshots of its volumes from before the script are ${String(all)}.`,
  ];
}

function ofNode(situation: Situation, node: NodeSpec, move: Move): readonly string[] {
  const { plan, progress, observation } = situation;
  const { name, volume } = node;
  if (plan.forms === 'yes')
    return [
      `${plan.restart === 'members' ? 'Only nodes that were down are replaced' : 'The cluster is being formed'}: no member was taken down.`,
      `${name}'s volume is ${volume}.`,
    ];
  const isHealthy = isHealthyVoter(observation, name, plan.settings.freshMs);
  const healthy = healthyMember(plan.service);
  switch (subjectOf(progress, name).stage) {
    case 'before':
      return move.change === 'join'
        ? [`${name} is not a member yet; its volume is ${volume}.`]
        : [`${name} was not taken down.`, `Its data is on ${volume}.`];
    case 'proven':
      return [
        isHealthy
          ? `${name} ${recoveryText(situation, name)} is ${healthy} again.`
          : `${name} ${recoveryText(situation, name)} was ${healthy} again, but is not one now.`,
        `Its data is on ${volume}.`,
        ...instancesOf(situation, move),
      ];
    case 'out':
      if (isHealthy)
        return [`${name} is in progress and is ${healthy}; no other node is touched before it is done.`];
      return [
        `${name} is out; no other node is touched until it is back.`,
        `Its data is on ${volume}.`,
        ...instancesOf(situation, move),
      ];
  }
}

/**
 * Describes a node's replacement, and its old instances and whether they can write. Under `replace-root-volume`, describes its root
 * volumes.
 */
function instancesOf(situation: Situation, move: Move): readonly string[] {
  if (situation.plan.strategy === 'replace-root-volume') return oldRootOf(situation, move);
  const here = nodeSite(situation, move);
  const loose = new Set(unfenced(here).map(({ id }) => id));
  const replacement = replacementOf(situation.progress, move.node);
  return [
    ...oldInstances(here).map(({ id }) =>
      loose.has(id)
        ? `Its old instance ${id} may still write; the data volume does not move until that has stopped.`
        : `Its old instance ${id}, unable to write, is kept.`,
    ),
    ...(replacement === null ? [] : [`Its replacement is ${replacement}.`]),
  ];
}

function recoveryText({ progress }: Situation, node: string): string {
  const { root } = subjectOf(progress, node);
  return root === undefined || root.course === 'forth'
    ? 'was replaced and'
    : 'was rolled back to its old root volume and';
}

/** Describes the node's old root volume and its snapshot. */
function oldRootOf({ progress, observation }: Situation, { node, from }: Move): readonly string[] {
  const { root } = subjectOf(progress, node);
  if (root?.old == null) return [];
  const { old, snapshot } = root;
  const { attached = [], volumes = [] } = observation.cloud.roots ?? {};
  const isInUse = attached.some(({ instance, volume }) => instance === from && volume === old);
  const isThere = volumes.some(({ id }) => id === old);
  return [
    ...(isInUse ? [`It has its old root volume ${old}.`] : []),
    ...(isThere && !isInUse ? [`Its old root volume ${old} is kept.`] : []),
    ...(snapshot === null ? [] : [`The snapshot ${snapshot} is a copy of that root volume.`]),
  ];
}
