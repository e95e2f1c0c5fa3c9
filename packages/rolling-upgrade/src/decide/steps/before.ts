import { answerOf, isHealthyVoter, leaderOf } from '../../model/health.js';
import type { Effect } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { isPlannedChange } from '../../plan/order.js';
import { isDescribed } from '../../plan/traits.js';
import { imageFitsData } from '../gates/image-fits-data.js';
import { othersWhole } from '../gates/others-whole.js';
import { replacementReady, replacementRunning } from '../gates/replacement.js';
import { hasNoSentinel } from '../gates/replicas.js';
import { credentialsLast, leadershipElsewhere, snapshotInspected } from '../gates/safety.js';
import { sentinelReadable } from '../gates/whole-again.js';
import { expectedMembers, type NodeSite, replacementOf, type Step } from '../site.js';

/** Launches the replacement from the pinned template version. */
export const launch: Step<NodeSite> = {
  name: 'launch',
  // A node that is already down needs this launch to recover, so it proceeds however soon the credentials expire.
  before: [(here) => (isOut(here) ? holds('credentials-last', 'the node is out') : credentialsLast(here))],
  act: ({ plan, node, progress }) =>
    replacementOf(progress, node.name) !== null
      ? null
      : {
          kind: 'launch',
          node: node.name,
          zone: node.zone,
          image: plan.image.id,
          template: plan.template.id,
          templateVersion: plan.template.version,
          ...(plan.instanceType === undefined ? {} : { instanceType: plan.instanceType }),
        },
  after: [replacementRunning],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Waits for the image's self-test to pass on the instance that will receive the data. */
export const testReplacement: Step<NodeSite> = {
  name: 'test-replacement',
  before: [],
  act: () => null,
  after: [replacementReady],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Saves and verifies the service's own snapshot. Skipped if the node is already down, because one was saved before that. */
export const saveSnapshot: Step<NodeSite> = {
  name: 'save-snapshot',
  before: [othersWhole],
  act: (here) =>
    isUnnecessary(here) || hasNoSentinel(here)
      ? null
      : { kind: 'save-snapshot', plan: here.plan.hash, node: here.node.name },
  after: [
    (here) => (isUnnecessary(here) ? { ...needless, on: 'snapshot-inspected' } : snapshotInspected(here)),
    markerReadable,
  ],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Transfers leadership to another member, if the service supports it. */
export const handOver: Step<NodeSite> = {
  name: 'hand-over',
  before: [othersWhole, successorsFit],
  act: handOverEffect,
  after: [
    successorsFit,
    (here) => (isUnnecessary(here) ? { ...needless, on: 'leadership-elsewhere' } : leadershipElsewhere(here)),
  ],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

const needless = { kind: 'holds', says: 'the node is out of the quorum already', evidence: {} } as const;

/**
 * Whether the preparations for a stop can be skipped: the cluster is being created, or the node is down. That must be
 * observed, because a stop that was recorded as intended may never have been carried out.
 */
export function isUnnecessary({ plan, progress, subject, observation }: NodeSite): boolean {
  if (plan.forms === 'yes') return true;
  return isOut({ progress, subject }) && !isHealthyVoter(observation, subject, plan.settings.freshMs);
}

/**
 * Gate: a described member reads the marker before it is stopped, so that a mistake in its description does not show only after its
 * replacement. This never delays a repair or a rollback.
 */
function markerReadable(here: NodeSite): Verdict {
  const { plan, move } = here;
  const applies = isDescribed(plan.service) && isPlannedChange(plan) && move.place !== 'unhealthy';
  const read = applies && !isUnnecessary(here) ? sentinelReadable(here) : null;
  return read === null || read.kind === 'holds'
    ? notApplicable('sentinel-readable')
    : notYet(
        'sentinel-readable',
        `${move.node} does not read the marker back; check marker.read with service check`,
      );
}

function successorsFit(here: NodeSite): Verdict {
  return imageFitsData(here, 'hand-over');
}

function isOut({ progress, subject }: Pick<NodeSite, 'progress' | 'subject'>): boolean {
  return subjectOf(progress, subject).stage === 'out';
}

function handOverEffect(here: NodeSite): Effect | null {
  const { observation, plan, progress, node } = here;
  const { freshMs } = plan.settings;
  if (plan.service.leadership !== 'transfer' || isUnnecessary(here)) return null;
  if (leaderOf(observation, freshMs) !== node.name) return null;
  const able = (plan.strategy === 'group' ? expectedMembers(here) : plan.nodes.map((one) => one.name))
    .filter((name) => name !== node.name && isHealthyVoter(observation, name, freshMs))
    .filter((name) => answerOf(observation, name, freshMs)?.mayLead !== false);
  // Transfer leadership to a member that is already replaced, if possible, so that it moves only once per upgrade.
  const waiting = new Set(
    plan.moves.map((move) => move.node).filter((name) => subjectOf(progress, name).stage === 'before'),
  );
  const to = able.find((name) => !waiting.has(name)) ?? able[0];
  return to === undefined ? null : { kind: 'hand-over', from: node.name, to };
}
