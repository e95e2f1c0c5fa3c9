import { subjectOf } from '../../journal/progress.js';
import type { Effect } from '../../journal/effect.js';
import { isUnproved } from '../../plan/traits.js';
import { holds, no, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { answerOf } from '../../model/health.js';
import { downgradeRefusal } from '../downgrade.js';
import {
  emptyStartOf,
  isRollingBack,
  mayServeUnseen,
  memberServes,
  reachesOthers,
  rootGuest,
  rootProgress,
  rootVolume,
  taskOf,
} from '../root-site.js';
import { guestOf, type NodeSite } from '../site.js';
import { othersWhole } from './others-whole.js';
import { serviceCrash } from './service-crash.js';
import { volumeOf } from './volume.js';

/**
 * Gate: the root volume can be replaced without losing data. The instance must respond from the observed root volume, and the service's
 * data must be on the data volume. If the node was already unhealthy, or an earlier replacement found its data there, the data volume is
 * authoritative: data elsewhere is then the result of a missing mount.
 */
export function rootReplaceable(here: NodeSite): Verdict {
  const on = 'root-replaceable';
  const { node, move } = here;
  if (here.observation.cloud.roots === undefined) return no(on, 'this program cannot replace root volumes');
  const at = dataVolumeHere(here);
  if (at.kind !== 'holds') return at;
  const guest = rootGuest(here);
  if (guest === null)
    return notYet(on, `${move.from ?? 'its instance'} is not reachable on its current root volume`);
  const { service, dataOn = 'an unknown volume' } = guest;
  const wasInPlace = move.place === 'unhealthy' || recordedRoots(here).length > 0;
  return !wasInPlace && service === 'running' && dataOn !== node.volume
    ? no(on, `the data of ${node.name} is on ${dataOn}, not on ${node.volume}`)
    : holds(on, `${move.from ?? ''} keeps ${node.volume}`);
}

/** Gate: the data volume is attached to the node's instance. */
export function dataVolumeHere(here: NodeSite): Verdict {
  const attachment = volumeOf(here)?.attachment;
  const isHere = attachment?.kind === 'attached' && attachment.instance === here.move.from;
  return isHere
    ? holds('data-volume-here', `${here.node.volume} is attached to ${attachment.instance}`)
    : notYet(
        'data-volume-here',
        `${here.node.volume} is not attached to ${here.move.from ?? 'its instance'}`,
      );
}

/**
 * Gate: the service is not running while the root volume is replaced. An unreachable instance passes, because its data volume does not
 * move. If the service was started again, as by a reboot, the node starts over. If the replacement may already have been
 * requested, a running service means that it failed, and the node is rolled back.
 */
export function serviceStopped(here: NodeSite): Verdict {
  const on = 'service-stopped';
  if (guestOf(here, here.move.from)?.service !== 'running') return holds(on, 'the service does not run');
  const says = 'the service runs again';
  if (intendedReplacement(here) !== null) return reopen(on, 'replace-root', says);
  return (rootProgress(here)?.replaced.length ?? 0) === 0
    ? reopen(on, 'save-snapshot', says)
    : notYet(on, says);
}

/** The `replace-root` call that the journal records as intended, and that may already have been sent; null if there is none. */
export function intendedReplacement({
  progress,
  subject,
}: NodeSite): Extract<Effect, { kind: 'replace-root' }> | null {
  const state = subjectOf(progress, subject).steps['replace-root'];
  return state === undefined || state.kind === 'started' || state.effect?.kind !== 'replace-root'
    ? null
    : state.effect;
}

/**
 * Gate: the replacement task succeeded and the instance has a different root volume. After a failed task the node is rolled back: from the
 * snapshot, or without any call if the old root volume is still attached.
 */
export function rootReplaced(here: NodeSite): Verdict {
  const on = 'root-replaced';
  const { observation, progress, subject, move } = here;
  const root = rootVolume(here);
  const instance = move.from ?? '';
  const effect = intendedReplacement(here);
  if (effect === null) {
    return hasOldRoot(here)
      ? holds(on, `${instance} has its old root volume ${root ?? ''}`)
      : notYet(on, `${instance} does not have the expected root volume yet`);
  }
  const id = taskOf(subjectOf(progress, subject));
  const task = observation.cloud.roots?.tasks.find((one) => one.id === id);
  if (task === undefined) return notYet(on, 'no root volume replacement task is visible yet');
  if (task.state === 'failed') return reopen(on, 'replace-root', `${task.id} failed`);
  if (task.state === 'failed-detached')
    return reopen(on, 'replace-root', `${task.id} failed and left ${instance} without a root volume`);
  return task.state === 'succeeded' && root !== null && root !== effect.volume
    ? holds(on, `${instance} has a new root volume ${root}`)
    : notYet(on, `${task.id} is ${task.state}`, { state: task.state });
}

/** Whether the node is being rolled back and still has its old root volume, which is not known to be unbootable. */
export function hasOldRoot(here: NodeSite): boolean {
  const { old = null, mute } = rootProgress(here) ?? {};
  return isRollingBack(here) && old !== null && old === rootVolume(here) && old !== mute;
}

/** Gate: the instance has booted from its current root volume and responds, and a new image has passed its self-test. */
export function rootAnswers(here: NodeSite): Verdict {
  const on = 'root-answers';
  const guest = rootGuest(here);
  const who = `${here.move.from ?? 'it'} from ${rootVolume(here) ?? 'no root'}`;
  if (guest === null) return notYet(on, `${who} is unreachable`);
  if (isRollingBack(here)) return holds(on, `${who} answers`);
  if (guest.imageTest === 'failed') return rollbackUnlessServing(here, `${who} fails the image's boot test`);
  return guest.imageTest === 'passed'
    ? holds(on, `${who} answers`)
    : notYet(on, 'its boot test is still running');
}

/**
 * Rolls a node with a bad new root volume back to the old one, which is restored from its snapshot. The exception is a member that is
 * serving: it may have written data with the new version, and only a rollback plan can decide whether the old version reads it.
 */
export function rollbackUnlessServing(here: NodeSite, says: string): Verdict {
  const on = 'new-root';
  const { observation, plan, node } = here;
  if (!memberServes(here)) {
    if (!reachesOthers(here)) return notYet(on, `${says}, and no other member responds`);
    const refusal = isRollingBack(here) ? null : downgradeRefusal(here);
    return refusal === null ? reopen(on, 'replace-root', says) : no(on, `${says}, and ${refusal}`);
  }
  if (isRollingBack(here)) return notYet(on, `${says}, and its member is serving`);
  const version = answerOf(observation, node.name, plan.settings.freshMs)?.version ?? '';
  return no(on, `${says}, and its member is serving with version ${version}`);
}

/**
 * Gate: the instance reports that the service's data is on the planned volume. Without the mount, it would be an empty directory on the
 * root volume.
 */
export function dataInPlace(here: NodeSite): Verdict {
  const on = 'data-in-place';
  const dataOn = rootGuest(here)?.dataOn;
  if (dataOn === here.node.volume) return holds(on, `its data is on ${dataOn}`);
  return notYet(on, `its data is on ${dataOn ?? 'an unknown volume'}, not on ${here.node.volume}`);
}

/** Gate: the service is running, with its data on the planned volume. */
export function servesFromItsData(here: NodeSite): Verdict {
  const crashed = serviceCrash(here);
  if (crashed !== null) return crashed;
  if (rootGuest(here)?.service !== 'running') return notYet('service-runs', 'the service does not run yet');
  return dataInPlace(here);
}

/**
 * Gate: the service has never started without its data on the new root volume. If it has, the node is rolled back even if the member
 * responds: it may have voted with an empty log, and the image would do the same on every other node. Once its data is mounted, the node is
 * rolled back only if the downgrade rules and the quorum allow it.
 */
export function noEmptyStart(here: NodeSite): Verdict {
  const on = 'no-empty-start';
  const cause = emptyStartOf(here);
  if (cause === null) return holds(on, 'the service did not start without its data');
  const refusal = rootGuest(here)?.volume.kind === 'mounted' ? downgradeRefusal(here) : null;
  if (refusal !== null) return no(on, `${cause}. The node keeps its new root volume, because ${refusal}`);
  const spared = quorumAllowsStop(here);
  return spared.kind === 'holds' ? reopen(on, 'replace-root', cause) : notYet(on, `${cause}. ${spared.says}`);
}

/** Gate: a member that is serving its data is not stopped for a rollback while another node is down. */
export function quorumAllowsStop(here: NodeSite): Verdict {
  return memberServes(here) || mayServeUnseen(here)
    ? othersWhole(here)
    : holds('others-whole', 'no voter is stopped');
}

/** Gate: the data volume is mounted and, on a new root volume, the service's unit depends on that mount. An old root volume is not modified. */
export function dataMounted(here: NodeSite): Verdict {
  const on = 'data-in-place';
  const guest = rootGuest(here);
  const mounted = dataInPlace(here);
  if (!isRollingBack(here)) {
    const isUnordered = mounted.kind === 'holds' && guest?.mountDependency === 'missing';
    return isUnordered ? notYet(on, 'the service does not depend on the mount yet') : mounted;
  }
  // The service started without its data and was then stopped. The node is already on its old root volume, so halt: no rollback is left to
  // try.
  return guest?.emptyStart !== undefined && guest.service === 'stopped' && guest.volume.kind === 'unmounted'
    ? no(
        on,
        `the service started without its data on the old root volume: mount ${here.node.volume} manually`,
      )
    : mounted;
}

/** Gate: the member has the same id as before. A member that started empty under the same name has a different id. */
export function sameMember({ observation, plan, node, move }: NodeSite): Verdict {
  const on = 'same-member';
  if (isUnproved(plan.service, 'member')) return holds(on, 'member id not checked');
  const member = answerOf(observation, node.name, plan.settings.freshMs)?.member;
  if (member === undefined) return notYet(on, `the member of ${node.name} does not report its id`);
  const was = move.was?.member;
  if (was === undefined) return holds(on, `it is member ${member}; before, it did not answer`);
  return member === was
    ? holds(on, `it is member ${member}, as before`)
    : no(on, `its member ID changed from ${was} to ${member}`, { member, was });
}

/** The detached root volumes that this run or an earlier one replaced. A volume that is attached elsewhere is in use, and is left alone. */
export function leftoverRoots(here: NodeSite): readonly string[] {
  const replaced = [...(rootProgress(here)?.replaced ?? []), ...recordedRoots(here)];
  const current = rootVolume(here);
  // Delete nothing while the node has no root volume.
  if (current === null) return [];
  return (here.observation.cloud.roots?.volumes ?? [])
    .filter(({ id, attachment }) => id !== current && replaced.includes(id) && attachment.kind === 'free')
    .map(({ id }) => id);
}

/** The node's old root volumes, as recorded by earlier runs. */
function recordedRoots({ plan, node }: NodeSite): readonly string[] {
  return (plan.roots ?? []).filter((one) => one.node === node.name).map(({ volume }) => volume);
}

/** Gate: the node has only the planned root volume. After an automatic rollback, the run halts until the operator resumes it. */
export function newRootKept(here: NodeSite): Verdict {
  const on = 'new-root-kept';
  const left = leftoverRoots(here);
  if (left.length > 0)
    return notYet(on, `${left.join(', ')} still ${left.length === 1 ? 'exists' : 'exist'}`, { left });
  const { course = 'forth', because = '' } = rootProgress(here) ?? {};
  if (course === 'forth') return holds(on, 'no other root volume is left');
  // An aborted run does not need the new root volume, so a node that was rolled back counts as done.
  if (here.progress.phase.kind === 'aborting') return holds(on, 'it was rolled back to its old root volume');
  return course === 'anew'
    ? reopen(on, 'save-snapshot', 'the run was resumed: the node gets the new root volume again')
    : no(on, `${here.node.name} was rolled back to its old root volume: ${because}`);
}
