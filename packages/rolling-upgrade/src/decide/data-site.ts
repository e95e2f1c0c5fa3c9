import { answerOf, leaderOf } from '../model/health.js';
import { byId } from '../model/index-of.js';
import type { NodeSpec } from '../model/release.js';
import { closing, type DataStep, opening, type Subject } from '../model/step-name.js';
import { hasPassed, subjectOf } from '../journal/progress.js';
import type { Situation } from './site.js';

/** The version that members should report now. Until the data is converted, that is the old version. */
export function versionNow({ plan, progress }: Pick<Situation, 'plan' | 'progress'>): string {
  const { conversion, serviceVersion } = plan;
  if (conversion === undefined) return serviceVersion;
  const isDone =
    conversion.way === 'forth'
      ? hasPassed(progress, closing, 'convert-data')
      : hasPassed(progress, opening, 'restore-data');
  return isDone ? serviceVersion : conversion.from;
}

/**
 * The phase (opening or closing) in which a data conversion or its rollback is partly done; null if all members have the same data format.
 * A run never stops in that state, because the members cannot form a cluster.
 */
export function halfConverted(situation: Situation): Subject | null {
  const phase = findOpenConversion(situation);
  if (phase === null || isUndone(situation)) return null;
  const isAborting = situation.progress.phase.kind === 'aborting';
  return phase === closing && isAborting && needsOnlyRebuild(situation) ? null : phase;
}

/** The nodes whose volume is deleted. An observation that did not query a node's volume says nothing about it. */
export function listNodesWithoutVolume({ plan, observation }: Situation): readonly string[] {
  const { cloud, shown } = observation;
  return plan.nodes
    .filter(({ name, volume }) => shown?.includes(name) !== false && !byId(cloud.volumes).has(volume))
    .map(({ name }) => name)
    .filter((name) => answerOf(observation, name, plan.settings.freshMs) === null);
}

/** Whether a volume was deleted during a conversion, and every other member runs the new version. Only a rebuild completes that cluster. */
export function needsOnlyRebuild(situation: Situation): boolean {
  const { plan, observation } = situation;
  const lost = listNodesWithoutVolume(situation);
  const isConverted = (name: string): boolean =>
    answerOf(observation, name, plan.settings.freshMs)?.version === plan.serviceVersion;
  return lost.length > 0 && plan.nodes.every(({ name }) => lost.includes(name) || isConverted(name));
}

/** The phase in which the journal shows a data conversion or its rollback as begun but not complete; otherwise null. */
export function findOpenConversion({ plan, progress }: Pick<Situation, 'plan' | 'progress'>): Subject | null {
  if (plan.conversion === undefined) return null;
  const isBegun = (subject: Subject, step: DataStep): boolean => {
    const state = subjectOf(progress, subject).steps[step];
    return state !== undefined && state.kind !== 'started';
  };
  if (plan.conversion.way === 'back')
    return isBegun(opening, 'restore-data') && !hasPassed(progress, opening, 'restore-data') ? opening : null;
  if (!isBegun(closing, 'convert-data') || hasPassed(progress, closing, 'copy-data')) return null;
  return closing;
}

/**
 * The node that lost its instance during a data conversion, or whose replacement is not up yet. Writes may wait for its converted data, and
 * no other plan could recover it. Undefined if there is none, or if the plan's image may not read its data.
 */
export function nodeWithoutMachine(situation: Situation): NodeSpec | undefined {
  const { plan, progress, observation } = situation;
  if (plan.conversion?.way === 'back' && !hasEveryMemberSwitched(situation)) return undefined;
  const lost = listNodesWithoutVolume(situation);
  return plan.nodes.find(({ name, volume }) => {
    // Its recovery would fail, and meanwhile keep the other members from getting the converted data.
    if (lost.includes(name)) return false;
    const { steps, stage } = subjectOf(progress, name);
    const isBegun = stage === 'out' || Object.keys(steps).length > 0;
    if (isBegun && steps['start-service']?.kind !== 'passed') return true;
    const ended = ({ state }: { readonly state: string }): boolean =>
      state === 'terminated' || state === 'shutting-down';
    const { instances, volumes } = observation.cloud;
    const attachment = byId(volumes).get(volume)?.attachment;
    // An instance that is merely missing from a stale listing still holds its volume.
    const isLetGo =
      attachment?.kind === 'free' || instances.some((one) => one.id === attachment?.instance && ended(one));
    return isLetGo && instances.every((one) => one.node !== name || ended(one));
  });
}

/** Whether every member has carried out the command to return to the old data, which the image of a rollback can read. */
function hasEveryMemberSwitched({ progress }: Situation): boolean {
  const state = subjectOf(progress, opening).steps['restore-data'];
  return state?.kind === 'acted' && state.effect.kind === 'convert-data' && state.effect.then.length === 0;
}

/**
 * Whether a failed conversion or rollback has been reverted, by the instance itself or manually. This counts only after a halt, because one
 * that has just been requested looks the same.
 */
function isUndone(situation: Situation): boolean {
  const { phase } = situation.progress;
  return phase.kind === 'aborting' && phase.after !== null && servesAsBefore(situation);
}

/** Whether there is a leader, and every member that responds reports the version from before the run. */
export function servesAsBefore({ plan, observation }: Situation): boolean {
  const { freshMs } = plan.settings;
  const versions = plan.nodes.flatMap(({ name }) => answerOf(observation, name, freshMs)?.version ?? []);
  return (
    leaderOf(observation, freshMs) !== null && versions.every((version) => version === plan.conversion?.from)
  );
}
