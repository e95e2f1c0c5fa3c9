import { subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { answerOf, isHealthyVoter } from '../../model/health.js';
import type { DataStep } from '../../model/step-name.js';
import { listNodesWithoutVolume, needsOnlyRebuild, servesAsBefore } from '../data-site.js';
import { settingsSafe } from '../gates/safety.js';
import { sameAnswer } from '../gates/whole-again.js';
import { type Gate, moveOf, type NodeSite, nodeSite, type Site, type Step } from '../site.js';
import { healthGates } from './after.js';
import {
  findLostInRollback,
  instanceOf,
  lastOrder,
  orderToCheck,
  orderToConvert,
  orderToCopy,
  orderToRestore,
} from './data-orders.js';

/** Checks that every member's data can be converted, without stopping the service. */
export const checkData: Step<Site> = {
  name: 'check-data',
  before: [settingsSafe, ...everyNode(healthGates)],
  act: orderToCheck,
  after: [(here) => (isConverted(here) ? converted : answeredByAll(here, 'check-data'))],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

/**
 * Converts the leader's data. Writes are unavailable meanwhile, so the instance works on its own: it does not depend on the runner staying
 * alive, and reverts the data if it fails.
 */
export const convertData: Step<Site> = {
  name: 'convert-data',
  before: unlessBegun('convert-data', [settingsSafe, ...everyNode(healthGates)]),
  act: orderToConvert,
  after: [convertedByOne],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Gives the other members the converted data, one at a time. A member whose data was converted together with the leader's switches to it by
 * itself, and its command only waits for that.
 */
export const copyData: Step<Site> = {
  name: 'copy-data',
  before: [],
  act: orderToCopy,
  after: [noRebuildNeeded, ...everyNode(healthGates)],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Switches every member back to the data from before the conversion. The leader goes first, so that no write goes to the abandoned data. */
export const restoreData: Step<Site> = {
  name: 'restore-data',
  before: unlessBegun('restore-data', everyNode(healthGates)),
  act: orderToRestore,
  after: [noLostMemberAwaited, allBackOnOldData, ...everyNode([sameAnswer])],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Snapshots the data that a conversion or its rollback leaves unused. This step comes last so that it cannot delay the copies.
 */
export const snapshotLeft: Step<Site> = {
  name: 'snapshot-volume',
  before: [],
  act: (here) => {
    const node = here.plan.nodes.find(({ name }) => name === memberWithUnusedData(here));
    // `per: 'attempt'` forces a new snapshot, because the one taken when the node was replaced lacks later writes.
    return node === undefined
      ? null
      : { kind: 'snapshot-volume', volume: node.volume, plan: here.plan.hash, per: 'attempt' };
  },
  after: [
    (here) =>
      memberWithUnusedData(here) === undefined
        ? holds('snapshot-taken', 'no member has switched to other data in this run')
        : snapshotBegun(here),
  ],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

const converted: Verdict = holds('data-converted', 'the data is converted already');

/**
 * The member whose volume has all of the unused data. After a rollback that is the last one to switch, because it did so after the leader
 * stopped. A member that was converted in place has no old data.
 */
function memberWithUnusedData(here: Site): string | undefined {
  const { plan, observation } = here;
  const copied = lastOrder(here, 'copy-data')?.node;
  if (copied === undefined) return lastOrder(here, 'restore-data')?.node;
  const candidates = [copied, ...plan.nodes.map(({ name }) => name)];
  return (
    candidates.find((name) => answerOf(observation, name, plan.settings.freshMs)?.keepsOtherData) ?? copied
  );
}

/** Whether every member responds and none reports the old version. */
function isConverted({ plan, observation }: Site): boolean {
  return plan.nodes.every(({ name }) => {
    const answer = answerOf(observation, name, plan.settings.freshMs);
    return answer !== null && answer.version !== plan.conversion?.from;
  });
}

function answeredByAll(here: Site, step: DataStep): Verdict {
  const on = 'data-checked';
  const last = lastOrder(here, step);
  const isLast = subjectOf(here.progress, here.subject).steps[step]?.kind === 'acted';
  return last !== null && isLast && last.then.length === 0
    ? holds(on, 'every member’s data can be converted')
    : notYet(on, `checking the data of ${last?.node ?? 'the leader'}`);
}

function snapshotBegun({ progress, subject, observation }: Site): Verdict {
  const on = 'snapshot-taken';
  const state = subjectOf(progress, subject).steps['snapshot-volume'];
  const id = state?.kind === 'acted' ? state.result['snapshot'] : undefined;
  if (typeof id !== 'string') return notYet(on, 'no snapshot was begun yet');
  const seen = observation.cloud.snapshots.find((one) => one.id === id);
  return seen?.state === 'error'
    ? no(on, `the snapshot ${id} failed`)
    : holds(on, `${id} holds the previous data`, { snapshot: id });
}

function convertedByOne(here: Site): Verdict {
  const on = 'data-converted';
  if (isConverted(here)) return converted;
  const { plan, observation } = here;
  const order = lastOrder(here, 'convert-data');
  if (order === null) return notYet(on, 'no member has been told to convert its data yet');
  const versionOf = (name: string): string | undefined =>
    answerOf(observation, name, plan.settings.freshMs)?.version;
  const others = plan.nodes.map(({ name }) => name).filter((name) => name !== order.node);
  // Another member runs the new version only after the converting one has led with it, and may have taken over since.
  const running = [order.node, ...others].find((name) => versionOf(name) === plan.serviceVersion);
  if (running !== undefined) return holds(on, `${running} runs ${plan.serviceVersion}`);
  const isInVain =
    listNodesWithoutVolume(here).includes(order.node) &&
    others.every((name) => versionOf(name) !== undefined);
  return isInVain
    ? no(on, `the volume of ${order.node} was deleted during the conversion`)
    : notYet(on, `${order.node} converts its data`);
}

/** Halts once the run can do nothing more for a cluster that has lost a volume. */
function noRebuildNeeded(here: Site): Verdict {
  const on = 'data-converted';
  return needsOnlyRebuild(here)
    ? no(on, `the volume of ${listNodesWithoutVolume(here).join(', ')} was deleted`)
    : notApplicable(on);
}

/** Names the lost member that a rollback waits for, and halts if the others can go on with the converted data. */
function noLostMemberAwaited(here: Site): Verdict {
  const on = 'data-restored';
  const lost = findLostInRollback(here);
  if (lost === undefined) return notApplicable(on);
  return servesAsBefore(here)
    ? no(on, `${lost} has no running instance, and the other members serve the converted data`)
    : notYet(on, `${lost} has not returned to the old data, and has no running instance`);
}

function allBackOnOldData({ plan, observation }: Site): Verdict {
  const on = 'data-restored';
  const { freshMs } = plan.settings;
  const away = plan.nodes
    .map(({ name }) => name)
    .filter(
      (name) =>
        !isHealthyVoter(observation, name, freshMs) ||
        answerOf(observation, name, freshMs)?.version === plan.conversion?.from,
    );
  return away.length === 0
    ? holds(on, 'every member has the data from before the conversion')
    : notYet(on, `${away.join(', ')} not back yet`, { away });
}

/**
 * Skips the preconditions of a conversion step once it has begun, because the step itself leaves the cluster without a leader. They apply
 * again if the converting node gets a new instance, which reverts the interrupted conversion so that the current leader starts over.
 */
function unlessBegun(step: DataStep, gates: readonly Gate<Site>[]): readonly Gate<Site>[] {
  return gates.map((gate) => (here) => {
    const last = lastOrder(here, step);
    // During a rollback of the data, there is no leader until every member has switched.
    const isAtWork = step === 'restore-data' || last?.instance === instanceOf(here, last?.node ?? '');
    return last !== null && isAtWork ? holds('begun', `${last.node} has received the command`) : gate(here);
  });
}

/** Turns per-node gates into gates that must hold for every node. */
function everyNode(gates: readonly Gate<NodeSite>[]): readonly Gate<Site>[] {
  return gates.map((gate) => (here) => {
    const verdicts = here.plan.nodes.map(({ name }) =>
      gate({ ...nodeSite(here, moveOf(here.plan, name)), subject: here.subject }),
    );
    return (
      verdicts.find(({ kind }) => kind !== 'holds') ?? verdicts[0] ?? notYet('every-node', 'none is planned')
    );
  });
}
