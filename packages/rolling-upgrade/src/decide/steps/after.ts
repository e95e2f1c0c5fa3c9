import { dataRepaired } from '../gates/data-repaired.js';
import { fenced } from '../gates/fenced.js';
import { imageFitsData } from '../gates/image-fits-data.js';
import { addressArrived, identityMatches, serviceRuns } from '../gates/replacement.js';
import { clusterSettled, seenByAll } from '../gates/replicas.js';
import { sameMember } from '../gates/root.js';
import { volumeHome, volumeOf, volumeSurvives } from '../gates/volume.js';
import {
  caughtUp,
  sameAnswer,
  sentinelReadable,
  toleranceRestored,
  versionRight,
  votersBack,
} from '../gates/whole-again.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, notApplicable, notYet } from '../../journal/verdict.js';
import { type Gate, type NodeSite, othersOf, type Step, unfinished } from '../site.js';

/** The gates that must hold in several consecutive observations before a replaced node counts as healthy. */
export const healthGates: readonly Gate<NodeSite>[] = [
  toleranceRestored,
  votersBack,
  versionRight,
  caughtUp,
  sameAnswer,
  sentinelReadable,
  (here) => seenByAll(here, { isBack: true }),
  clusterSettled,
  dataRepaired,
];

/** The health gates of a node on a new instance. Root volume replacement checks the member's id separately. */
const backOnNewInstance: readonly Gate<NodeSite>[] = [
  ...healthGates,
  (here) => (here.move.was === undefined ? notApplicable('same-member') : sameMember(here)),
];

/** Mounts the volume. Only a volume that was never initialised, on a node that joins or is rebuilt, may be formatted. */
export const mountVolume: Step<NodeSite> = {
  name: 'mount-volume',
  before: [fenced, volumeHome],
  act: (here) => {
    if (here.replacement === null) return null;
    const isNew = here.move.change === 'join' || here.move.rebuild === true;
    const blank = isNew && volumeOf(here)?.history === 'blank';
    return {
      kind: 'mount-volume',
      volume: here.node.volume,
      instance: here.replacement,
      node: here.node.name,
      cluster: here.plan.cluster,
      format: blank ? 'if-blank' : 'never',
    };
  },
  after: [identityMatches],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Starts the service with the node's data and address. Only a plan that creates a cluster may bootstrap one. */
export const startService: Step<NodeSite> = {
  name: 'start-service',
  before: [fenced, volumeHome, identityMatches, addressArrived],
  act: ({ plan, node, replacement }) =>
    replacement === null
      ? null
      : {
          kind: 'start-service',
          instance: replacement,
          node: node.name,
          mode: plan.forms === 'yes' && plan.restart !== 'members' ? 'form' : 'rejoin',
        },
  after: [serviceRuns],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Waits until the cluster has passed its health gates in consecutive observations throughout the bake time. */
export const prove: Step<NodeSite> = {
  name: 'prove',
  before: [],
  act: () => null,
  after: [...backOnNewInstance, (here) => imageFitsData(here, 'prove')],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'steadily',
};

/** Terminates the old instance, which was kept fenced until the replacement proved healthy. */
export const retireOld: Step<NodeSite> = {
  name: 'retire-old',
  before: [volumeSurvives, volumeHome, ...healthGates],
  act: (here) => {
    const [old] = othersOf(here);
    return old === undefined ? null : { kind: 'terminate', instance: old.id };
  },
  after: [
    (here) => {
      const left = othersOf(here).flatMap(({ id }) => (isTerminationAccepted(here, id) ? [] : id));
      const says =
        here.replacement === null ? 'it has no instance left' : 'the replacement is the only instance';
      return left.length === 0
        ? holds('one-instance', says)
        : notYet('one-instance', `${left.join(', ')} still ${left.length === 1 ? 'exists' : 'exist'}`, {
            left,
          });
    },
  ],
  acts: 'on-a-fresh-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Whether the cloud has accepted the termination of an instance, so that the next node need not wait seconds for the listing. The last
 * node does wait, because the command that follows the run would count the instance as a spare.
 */
function isTerminationAccepted(here: NodeSite, instance: string): boolean {
  const state = subjectOf(here.progress, here.subject).steps['retire-old'];
  if (state?.kind !== 'acted' || state.effect.kind !== 'terminate') return false;
  const isWaiting = ({ node }: NodeSite['move']): boolean =>
    subjectOf(here.progress, node).stage === 'before';
  return (
    here.progress.phase.kind === 'running' &&
    state.effect.instance === instance &&
    unfinished(here).some(isWaiting)
  );
}
