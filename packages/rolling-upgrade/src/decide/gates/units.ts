import type { Effect, Result } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import type { GateName } from '../../model/gate-name.js';
import type { ScriptStatus, UnitStatus } from '../../model/in-place.js';
import { groupByNode } from '../../model/index-of.js';
import type { StepName } from '../../model/step-name.js';
import { excused, type NodeSite } from '../site.js';
import { serviceCrash } from './service-crash.js';

/** The units that an instance (by default the node's own) has recently reported; null if it is unreachable. */
export function unitsOf(here: NodeSite, instance: string | null = here.move.from): UnitStatus | null {
  const { observation, plan } = here;
  const seen = observation.units?.find((one) => one.instance === instance);
  if (seen?.answer.kind !== 'answered') return null;
  return observation.at - seen.at > plan.settings.freshMs ? null : seen.answer;
}

/** The call that the journal records for a step of the node, which may have been made; null if there is none. */
export function findJournaled({ progress, subject }: NodeSite, step: StepName): Effect | null {
  const state = subjectOf(progress, subject).steps[step];
  return state === undefined || state.kind === 'started' ? null : state.effect;
}

function readResult({ progress, subject }: NodeSite, step: StepName): Result {
  const state = subjectOf(progress, subject).steps[step];
  return state === undefined || state.kind === 'started' ? {} : state.result;
}

/** Whether an operator has resumed the run from a halt since a step of the node began, or passed. */
function isResumedSince({ progress, subject }: NodeSite, step: StepName): boolean {
  return (progress.fixedAt ?? 0) > (subjectOf(progress, subject).steps[step]?.at ?? Infinity);
}

/** Whether that halt was caused by this gate. A resume after a deadline must not repeat a script whose failure no operator has seen. */
function wasResumedFrom(here: NodeSite, gate: GateName, step: StepName): boolean {
  return isResumedSince(here, step) && here.progress.fixedGates?.includes(gate) === true;
}

function describeSilence({ observation, move }: NodeSite): string {
  const answer = observation.units?.find(({ instance }) => instance === move.from)?.answer;
  return `${move.from ?? 'its instance'} does not answer${answer?.kind === 'silent' ? `: ${answer.because}` : ''}`;
}

/** Gate: the member's unit has left the start that the journal names. One that is stopped needs only a start. */
export function memberRestarted(here: NodeSite): Verdict {
  const on = 'member-restarted';
  const units = unitsOf(here);
  if (units === null) return notYet(on, describeSilence(here));
  if (units.start === null) return holds(on, 'the service is stopped');
  const effect = findJournaled(here, 'take-down');
  return effect?.kind === 'restart-unit' && effect.start !== units.start
    ? holds(on, 'the service has stopped, and systemd starts it again')
    : notYet(on, 'the service has not stopped yet');
}

/** Gate: the member and its companions are stopped. */
export function unitsStopped(here: NodeSite): Verdict {
  const on = 'service-stopped';
  const units = unitsOf(here);
  if (units === null) return notYet(on, describeSilence(here));
  return units.units === 'stopped'
    ? holds(on, 'the service is stopped')
    : notYet(on, 'the service has not stopped yet');
}

/** Gate: nothing has started the member since its stop. Otherwise the node starts over, so that every gate precedes the next stop. */
export function staysStopped(here: NodeSite): Verdict {
  const stopped = unitsStopped(here);
  return stopped.kind === 'holds' || unitsOf(here) === null
    ? stopped
    : reopen('service-stopped', 'save-snapshot', 'the service runs again');
}

/** Gate: this attempt's script has exited with 0. Safety rule: only an operator's `resume` repeats one that has failed or vanished. */
export function scriptFinished(here: NodeSite): Verdict {
  const on = 'script-finished';
  const units = unitsOf(here);
  if (units === null) return notYet(on, describeSilence(here));
  const { token } = readResult(here, 'run-script');
  if (token === undefined) return notYet(on, 'the script has not started yet');
  const script = units.script?.token === token ? units.script : undefined;
  if (script?.kind === 'running') return notYet(on, 'the script is running');
  if (script?.kind === 'exited' && script.code === 0) return holds(on, 'the script has exited with 0');
  const says = describeFailure(script);
  return wasResumedFrom(here, on, 'run-script')
    ? reopen(on, 'run-script', says)
    : no(on, `${says}. Resuming runs it again`);
}

function describeFailure(script: ScriptStatus | undefined): string {
  return script?.kind === 'exited'
    ? `the script has exited with ${String(script.code)}: ${script.log}`
    : 'the script has ended without an exit code, as after a reboot';
}

/** Gate: once the script has ended, no server uses the member's data outside its unit, as one that a package has started. */
export function noStrayServer(here: NodeSite): Verdict {
  const stray = unitsOf(here)?.strayServer;
  return stray === undefined || scriptFinished(here).kind !== 'holds'
    ? notApplicable('no-stray-server')
    : no('no-stray-server', `${stray} runs a server on the member's data: stop and disable it`);
}

/** Whether the instance runs another boot than the one that the journal names. */
export function hasLeftBoot(here: NodeSite): boolean {
  const [effect, units] = [findJournaled(here, 'reboot'), unitsOf(here)];
  return effect?.kind === 'reboot' && units !== null && effect.boot !== units.boot;
}

/** Gate: the instance has rebooted, and is ready to start its member. */
export function rebooted(here: NodeSite): Verdict {
  const on = 'rebooted';
  const units = unitsOf(here);
  if (units === null) return notYet(on, describeSilence(here));
  if (!hasLeftBoot(here)) return notYet(on, 'it has not rebooted yet');
  return units.isBooting && units.start === null ? notYet(on, 'it is booting') : holds(on, 'it has rebooted');
}

/** Gate: the member and its companions run. */
export function unitsRun(here: NodeSite): Verdict {
  const units = unitsOf(here);
  if (units === null) return notYet('service-runs', describeSilence(here));
  return (
    serviceCrash(here) ??
    (units.units === 'running'
      ? holds('service-runs', 'the service runs')
      : notYet('service-runs', 'the service does not run yet'))
  );
}

/** Gate: a service that has failed at its start is started again once an operator has fixed the cause. */
export function startedSinceFix(here: NodeSite): Verdict {
  const isStopped = (unitsOf(here)?.units ?? 'running') !== 'running';
  return isStopped && isResumedSince(here, 'start-service')
    ? reopen('service-runs', 'start-service', 'the run was resumed, and the service is stopped')
    : notApplicable('service-runs');
}

/** The processes of the other members, by node. Undefined for one whose instance is unreachable. Empty in a plan without a script. */
function readPeers(here: NodeSite): ReadonlyMap<string, string | undefined> {
  const { plan, observation, subject } = here;
  if (plan.inPlace?.script === undefined) return new Map();
  const exempt = excused(here);
  const peers = plan.nodes.filter(({ name }) => name !== subject && !exempt.has(name));
  return new Map(
    peers.map(({ name }) => {
      const instances = groupByNode(observation.cloud.instances).get(name) ?? [];
      return [name, instances.map(({ id }) => unitsOf(here, id)?.processes).find(Boolean)];
    }),
  );
}

/** The processes of the other members, which the journal records before a script and after its node is back. */
export function recordPeers(here: NodeSite): Result {
  return Object.fromEntries([...readPeers(here)].map(([node, processes = '']) => [node, processes]));
}

/** Gate: the instances of the other members answer, so that their restart would show. */
export function peersObserved(here: NodeSite): Verdict {
  const silent = [...readPeers(here)].flatMap(([node, processes]) => (processes === undefined ? node : []));
  return silent.length === 0
    ? notApplicable('peers-untouched')
    : notYet('peers-untouched', `the instance of ${silent.join(', ')} does not answer`);
}

/** Gate: no other member has restarted between this one's stop for its script and its return. An operator accepts that by resuming. */
export function peersUntouched(here: NodeSite): Verdict {
  const on = 'peers-untouched';
  if (here.plan.inPlace?.script === undefined) return holds(on, 'the restart is complete');
  const [before, after] = [readResult(here, 'take-down'), readResult(here, 'prove')];
  const restarted = Object.keys(before).filter((node) => node in after && before[node] !== after[node]);
  if (restarted.length === 0) return holds(on, 'no other member has restarted');
  const says = `${restarted.join(', ')} restarted while the script ran on ${here.subject}`;
  return wasResumedFrom(here, on, 'finish-restart')
    ? holds(on, `${says}, which the operator has accepted`)
    : no(on, `${says}: the script must change only its own node. Resuming accepts this once`, { restarted });
}
