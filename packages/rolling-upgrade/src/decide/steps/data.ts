import type { Effect } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, no, notYet, type Verdict } from '../../journal/verdict.js';
import { answerOf, isHealthyVoter, leaderOf } from '../../model/health.js';
import { byId } from '../../model/index-of.js';
import type { DataStep } from '../../model/step-name.js';
import { settingsSafe } from '../gates/safety.js';
import { sameAnswer } from '../gates/whole-again.js';
import { type Gate, moveOf, type NodeSite, nodeSite, type Site, type Step } from '../site.js';
import { healthGates } from './after.js';

/** A data conversion command for one member, with the list of members to process after it. */
type Order = Extract<Effect, { readonly kind: 'convert-data' }>;

/** Checks that every member's data can be converted, without stopping the service. */
export const checkData: Step<Site> = {
  name: 'check-data',
  before: [settingsSafe, ...everyNode(healthGates)],
  act: (here) => nextOrder(here, { step: 'check-data', act: 'check', first: leaderFirst }),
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

/** Copies the converted data to the other members, one at a time. Each keeps its old data until its own copy starts. */
export const copyData: Step<Site> = {
  name: 'copy-data',
  before: [],
  act: (here) => nextOrder(here, { step: 'copy-data', act: 'copy', first: withoutCopy }),
  after: everyNode(healthGates),
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Switches every member back to the data from before the conversion. The leader goes first, so that no write goes to the abandoned data. */
export const restoreData: Step<Site> = {
  name: 'restore-data',
  before: unlessBegun('restore-data', everyNode(healthGates)),
  act: orderToRestore,
  after: [allBackOnOldData, ...everyNode([sameAnswer])],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Snapshots the data that a conversion or its rollback leaves unused. It takes the volume of the last member to switch data, because only
 * members that switched after the leader stopped have every commit. This step comes last so that it cannot delay the copies.
 */
export const snapshotLeft: Step<Site> = {
  name: 'snapshot-volume',
  before: [],
  act: (here) => {
    const node = here.plan.nodes.find(({ name }) => name === lastSwitchedMember(here));
    // `per: 'attempt'` forces a new snapshot, because the one taken when the node was replaced lacks later writes.
    return node === undefined
      ? null
      : { kind: 'snapshot-volume', volume: node.volume, plan: here.plan.hash, per: 'attempt' };
  },
  after: [
    (here) =>
      lastSwitchedMember(here) === undefined
        ? holds('snapshot-taken', 'no member has switched to other data in this run')
        : snapshotBegun(here),
  ],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

const converted: Verdict = holds('data-converted', 'the data is converted already');

/** The step's most recent conversion command; null before the first one. */
function lastOrder({ progress, subject }: Pick<Site, 'progress' | 'subject'>, step: DataStep): Order | null {
  const state = subjectOf(progress, subject).steps[step];
  const effect = state === undefined || state.kind === 'started' ? null : state.effect;
  return effect?.kind === 'convert-data' ? effect : null;
}

/** The last member that switched to a converted copy, or back to the unconverted data. */
function lastSwitchedMember(here: Site): string | undefined {
  return (lastOrder(here, 'copy-data') ?? lastOrder(here, 'restore-data'))?.node;
}

/** The conversion command to send: the last one again if it has not succeeded, or else the next member's. Null once all members are done. */
function nextOrder(
  here: Site,
  {
    step,
    act,
    first,
  }: {
    readonly step: DataStep;
    readonly act: Order['act'];
    readonly first: (here: Site) => readonly string[];
  },
): Order | null {
  const last = lastOrder(here, step);
  if (last !== null && subjectOf(here.progress, here.subject).steps[step]?.kind !== 'acted')
    return { ...last, instance: instanceOf(here, last.node) ?? last.instance };
  const [node, ...then] = last?.then ?? first(here);
  const instance = node === undefined ? null : instanceOf(here, node);
  if (node === undefined || instance === null) return null;
  return { kind: 'convert-data', act, instance, node, version: here.plan.serviceVersion, then };
}

/**
 * The command that makes the leader convert its data. If the member that last received it is no longer the leader and all members are
 * healthy, that member has refused it, so it is sent to the new leader.
 */
function orderToConvert(here: Site): Order | null {
  const [leader] = leaderFirst(here);
  const last = lastOrder(here, 'convert-data');
  const isWell = here.plan.nodes.every(({ name }) =>
    isHealthyVoter(here.observation, name, here.plan.settings.freshMs),
  );
  const hasRefused = last !== null && leader !== undefined && leader !== last.node && isWell;
  const instance = hasRefused ? instanceOf(here, leader) : null;
  if (hasRefused && instance !== null) return { ...last, node: leader, instance };
  return nextOrder(here, {
    step: 'convert-data',
    act: 'convert',
    first: (one) => leaderFirst(one).slice(0, 1),
  });
}

/**
 * The next command to restore the old data, starting with the leader. Writes are then unavailable until a standby follows it, so a standby
 * whose instance is lost or stopped goes last.
 */
function orderToRestore(here: Site): Order | null {
  const step = 'restore-data';
  const inTurn = nextOrder(here, { step, act: 'restore', first: leaderFirst });
  const last = lastOrder(here, step);
  if (last === null) return inTurn;
  const isAnswered = subjectOf(here.progress, here.subject).steps[step]?.kind === 'acted';
  const left = isAnswered ? last.then : [last.node, ...last.then];
  const node = left.find((name) => mayRun(here, name));
  const instance = instanceOf(here, node ?? '');
  if (left.length === here.plan.nodes.length || node === undefined || instance === null) return inTurn;
  return { ...last, node, instance, then: left.filter((name) => name !== node) };
}

function mayRun(here: Site, name: string): boolean {
  const id = instanceOf(here, name);
  return (
    id !== null && here.observation.cloud.instances.every((one) => one.id !== id || one.state === 'running')
  );
}

function instanceOf({ plan, observation }: Site, name: string): string | null {
  const volume = plan.nodes.find((node) => node.name === name)?.volume ?? '';
  const attachment = byId(observation.cloud.volumes).get(volume)?.attachment;
  return attachment?.kind === 'attached' ? attachment.instance : null;
}

/** All nodes, leader first. Empty while there is no leader. */
function leaderFirst({ plan, observation }: Site): readonly string[] {
  const leader = leaderOf(observation, plan.settings.freshMs);
  if (leader === null) return [];
  return [leader, ...plan.nodes.map(({ name }) => name).filter((name) => name !== leader)];
}

/**
 * The members that still need the converted data: all but the one that converted it or, if an earlier run did that, those on the old
 * version.
 */
function withoutCopy(here: Site): readonly string[] {
  const { plan, observation } = here;
  const done = lastOrder(here, 'convert-data')?.node;
  const names = plan.nodes.map(({ name }) => name);
  return done === undefined
    ? names.filter(
        (name) => answerOf(observation, name, plan.settings.freshMs)?.version !== plan.serviceVersion,
      )
    : names.filter((name) => name !== done);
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
  const { node } = order;
  const version = answerOf(observation, node, plan.settings.freshMs)?.version;
  return version === plan.serviceVersion
    ? holds(on, `${node} runs ${version}`)
    : notYet(on, `${node} converts its data`);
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
