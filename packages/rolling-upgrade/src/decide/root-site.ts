import { type Progress, type SubjectProgress, subjectOf } from '../journal/progress.js';
import type { RootProgress } from '../journal/root-progress.js';
import type { RootsQuery } from '../model/roots.js';
import { answerOf } from '../model/health.js';
import type { ObservedGuest } from '../model/observation.js';
import { guestOf, type NodeSite } from './site.js';

/** The current root volume of the node's instance; null if it has none or none was observed. */
export function rootVolume({ observation, move }: NodeSite): string | null {
  return observation.cloud.roots?.attached.find((one) => one.instance === move.from)?.volume ?? null;
}

/** The progress of the node's root volume replacement; undefined before it has begun. */
export function rootProgress({ progress, subject }: NodeSite): RootProgress | undefined {
  return subjectOf(progress, subject).root;
}

/** Whether the node is being rolled back to its old root volume. */
export function isRollingBack(here: NodeSite): boolean {
  const course = rootProgress(here)?.course ?? 'forth';
  return course !== 'forth';
}

/** The status that the instance recently reported from its current root volume; null if it is unreachable. */
export function rootGuest(here: NodeSite): Extract<ObservedGuest['answer'], { kind: 'answered' }> | null {
  const guest = guestOf(here, here.move.from);
  const root = rootVolume(here);
  return guest === null || root === null || guest.root !== root ? null : guest;
}

/** Whether the node's instance is unreachable. The observation in which a node's first step begins has not queried its instance. */
export function isInstanceSilent(here: NodeSite): boolean {
  const {
    observation: { guests, cloud },
    move: { from },
  } = here;
  const isRunning = cloud.instances.some(({ id, state }) => id === from && state === 'running');
  return rootGuest(here) === null && (!isRunning || guests.some(({ instance }) => instance === from));
}

/** The reported cause, if the service has started without its data on the node's new root volume; otherwise null. */
export function emptyStartOf(here: NodeSite): string | null {
  const { root, stage } = subjectOf(here.progress, here.subject);
  // Ignore the old root volume, where the service may have run without its data volume long before this run.
  const isNewRoot = root?.course === 'forth' && root.now !== null;
  // A start without data is ignored once the node has passed its health checks: an earlier version of Moult may have accepted it, and its
  // member has served since.
  return isNewRoot && stage === 'out' ? (rootGuest(here)?.emptyStart ?? null) : null;
}

/** Whether the node's original member is serving, as opposed to one that started empty under its name. */
export function memberServes(here: NodeSite): boolean {
  const { observation, plan, move, node } = here;
  // Check the mount, because an etcd member that started without its data reports the same id as the original member.
  if (rootGuest(here)?.volume.kind === 'unmounted') return false;
  const answer = answerOf(observation, node.name, plan.settings.freshMs);
  if (answer === null) return false;
  const was = move.was?.member;
  return was === undefined || answer.member === was;
}

/** Whether the member may be serving although it does not respond: its service is up, and has written to the data volume. */
export function mayServeUnseen(here: NodeSite): boolean {
  const guest = rootGuest(here);
  if (guest?.service !== 'running' || guest.crash !== undefined) return false;
  const isSilent = answerOf(here.observation, here.subject, here.plan.settings.freshMs) === null;
  return isSilent && guest.volume.kind === 'mounted' && guest.dataWritten !== 'no';
}

/** Whether another member responds. If none does, the fault may be in the runner's own connection. */
export function reachesOthers({ plan, observation, subject }: NodeSite): boolean {
  const others = plan.nodes.filter(({ name }) => name !== subject);
  const responds = others.some(({ name }) => answerOf(observation, name, plan.settings.freshMs) !== null);
  return responds || others.length === 0;
}

/** The root volumes, snapshots and tasks that an observation must cover: those of the nodes whose replacement is unfinished. */
export function rootsInProgress({ plan, subjects }: Progress): Omit<RootsQuery, 'instances'> {
  const inHand = Object.entries(subjects).filter(([, { steps }]) => steps['retire-old']?.kind !== 'passed');
  const open = inHand.map(([, subject]) => subject);
  const names = new Set(inHand.map(([name]) => name));
  const recorded = (plan?.roots ?? []).filter(({ node }) => names.has(node)).map(({ volume }) => volume);
  const planned = (plan?.moves ?? []).flatMap(({ node, was }) =>
    names.has(node) ? (was?.snapshot ?? []) : [],
  );
  return {
    volumes: [...new Set([...open.flatMap(({ root }) => root?.replaced ?? []), ...recorded])],
    snapshots: [...open.flatMap(({ root }) => root?.snapshot ?? []), ...planned],
    tasks: open.map(taskOf).filter((task) => task !== null),
  };
}

/** The id of the task that replaces a node's root volume, as recorded from the API response. */
export function taskOf({ steps }: SubjectProgress): string | null {
  const state = steps['replace-root'];
  const task = state === undefined || state.kind === 'started' ? undefined : state.result['task'];
  return typeof task === 'string' ? task : null;
}
