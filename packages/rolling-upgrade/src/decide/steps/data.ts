import type { Effect } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, no, notYet, type Verdict } from '../../journal/verdict.js';
import { answerOf, isHealthyVoter, leaderOf } from '../../model/health.js';
import { byId } from '../../model/index-of.js';
import type { DataStep } from '../../model/step-name.js';
import { settingsSafe } from '../gates/safety.js';
import { sameAnswer } from '../gates/whole-again.js';
import { type Gate, moveOf, type NodeSite, nodeSite, type Site, type Step } from '../site.js';
import { wholeAgain } from './after.js';

/** What one member is to do about its data, and whose turn comes after it. */
type Order = Extract<Effect, { readonly kind: 'convert-data' }>;

/** Whether every member's data can be converted. Nothing is stopped for that. */
export const checkData: Step<Site> = {
  name: 'check-data',
  before: [settingsSafe, ...everyNode(wholeAgain)],
  act: (here) => nextOrder(here, { step: 'check-data', act: 'check', first: leaderFirst }),
  after: [(here) => (isConverted(here) ? converted : answeredByAll(here, 'check-data'))],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

/**
 * Has the member that leads convert its data. Nobody writes meanwhile, so the machine does all of it by itself: it does not wait for
 * this program, which may have ended, and goes back by itself if it fails.
 */
export const convertData: Step<Site> = {
  name: 'convert-data',
  before: unlessBegun('convert-data', [settingsSafe, ...everyNode(wholeAgain)]),
  act: orderToConvert,
  after: [convertedByOne],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Has the others copy it, one after the other: until its turn a member keeps the data from before. */
export const copyData: Step<Site> = {
  name: 'copy-data',
  before: [],
  act: (here) => nextOrder(here, { step: 'copy-data', act: 'copy', first: withoutCopy }),
  after: everyNode(wholeAgain),
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Has every member take up the data from before the conversion, the leader first: nothing is written to what is given up. */
export const restoreData: Step<Site> = {
  name: 'restore-data',
  before: unlessBegun('restore-data', everyNode(wholeAgain)),
  act: orderToRestore,
  after: [allBackOnOldData, ...everyNode([sameAnswer])],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/**
 * Keeps the data that the members have left, which is at rest by then. Only members that were told to leave it after the leader had stopped
 * have every commit in it, so it is the volume of the last one. It comes last: until the others have their copy, nothing may hold them up.
 */
export const snapshotLeft: Step<Site> = {
  name: 'snapshot-volume',
  before: [],
  act: (here) => {
    const node = here.plan.nodes.find(({ name }) => name === lastToLeave(here));
    // The volume may have a snapshot from when its node was replaced, which lacks what was written since.
    return node === undefined
      ? null
      : { kind: 'snapshot-volume', volume: node.volume, plan: here.plan.hash, per: 'attempt' };
  },
  after: [
    (here) =>
      lastToLeave(here) === undefined
        ? holds('snapshot-taken', 'no member has left its data in this run')
        : snapshotBegun(here),
  ],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

const converted: Verdict = holds('data-converted', 'the data is converted already');

/** The order that was given last; null before the first one. */
function lastOrder({ progress, subject }: Pick<Site, 'progress' | 'subject'>, step: DataStep): Order | null {
  const state = subjectOf(progress, subject).steps[step];
  const effect = state === undefined || state.kind === 'started' ? null : state.effect;
  return effect?.kind === 'convert-data' ? effect : null;
}

/** The last member that has left its data for a copy, or for that from before the conversion. */
function lastToLeave(here: Site): string | undefined {
  return (lastOrder(here, 'copy-data') ?? lastOrder(here, 'restore-data'))?.node;
}

/** The order without an answer, again; else the next one, or null when all have had their turn. */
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

/** To the member that leads. One that was told before, and leads no more while all are well, has refused: it goes to the next one. */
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
 * To the leader first. From then on nobody can write until a standby follows it, so a standby whose machine is lost or stopped must not hold up the others:
 * its turn comes last.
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

/** All nodes, beginning with the one that leads; none while nobody does. */
function leaderFirst({ plan, observation }: Site): readonly string[] {
  const leader = leaderOf(observation, plan.settings.freshMs);
  if (leader === null) return [];
  return [leader, ...plan.nodes.map(({ name }) => name).filter((name) => name !== leader)];
}

/** All but the one that converted its data; where an earlier run had it converted, those with the version of before. */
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

/** Every member answers, and none has the version of before. */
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
    : notYet(on, `${last?.node ?? 'nobody'} was asked last`);
}

function snapshotBegun({ progress, subject, observation }: Site): Verdict {
  const on = 'snapshot-taken';
  const state = subjectOf(progress, subject).steps['snapshot-volume'];
  const id = state?.kind === 'acted' ? state.result['snapshot'] : undefined;
  if (typeof id !== 'string') return notYet(on, 'no snapshot was begun yet');
  const seen = observation.cloud.snapshots.find((one) => one.id === id);
  return seen?.state === 'error'
    ? no(on, `the snapshot ${id} failed`)
    : holds(on, `${id} holds the data as it was`, { snapshot: id });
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
 * What was begun is not held up by what it brings about itself: there is no leader, and so nobody is healthy. A node that has another machine
 * since is not at work: it has undone what was cut off, and whoever leads then begins anew.
 */
function unlessBegun(step: DataStep, gates: readonly Gate<Site>[]): readonly Gate<Site>[] {
  return gates.map((gate) => (here) => {
    const last = lastOrder(here, step);
    // On the way back nobody leads until all have had their turn.
    const isAtWork = step === 'restore-data' || last?.instance === instanceOf(here, last?.node ?? '');
    return last !== null && isAtWork ? holds('begun', `${last.node} was told`) : gate(here);
  });
}

/** Gates of one node, asked of all. */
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
