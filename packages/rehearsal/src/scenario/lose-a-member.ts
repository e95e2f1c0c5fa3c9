import { setTimeout as sleep } from 'node:timers/promises';
import { StartInstancesCommand } from '@aws-sdk/client-ec2';
import { poll } from '@moult/aws/internal';
import type { LocalCloud } from '@moult/local-cloud';
import type { ClusterSession } from '@moult/operator/internal';
import type { Check } from '@moult/report/internal';
import { type Entry, errorMessage, isMemberFailure } from '@moult/rolling-upgrade/internal';
import { faultsSince, machinesCheck } from './api-faults.js';
import { waitForCatchUp } from './catch-up.js';
import { runToEnd } from './command-end.js';
import { type ScenarioResult, runOf, type Scenario, type ScenarioContext } from './scenario.js';
import { provedCheck } from './upgrade.js';

/** How long the member stays down (ms): long enough that a run which did not wait would take down the next node. */
const awayMs = 25_000;

/** Timeout from the start of the run until its canary has rejoined (ms). */
const canaryMs = 300_000;

/**
 * The delay between the first upgraded node's return as a voter and the kill of another member (ms). An outage is measured from the last
 * response before it to the first after it, so two outages within one polling interval would appear to overlap.
 */
const apartMs = 1_000;

/** The scenario in which a member's instance dies during the upgrade. */
export const loseAMember: Scenario = {
  name: 'lose-a-member',
  nodes: 3,
  strategy: 'swap',
  where: 'local',
  expected: 'done',
  says: 'a member dies after the first node was replaced; the upgrade continues only once it is back',
  play,
};

async function play(stage: ScenarioContext): Promise<ScenarioResult> {
  const { cloud } = stage;
  if (cloud === null) throw new Error('instances can be killed only on the local cloud');
  const began = Date.now();
  const over = new AbortController();
  const failed = new AbortController();
  const ended = runToEnd(stoppable(stage.session, failed.signal), stage.commands.upgrade).finally(() =>
    over.abort(new Error('the upgrade ended before a member could be killed')),
  );
  const lost = loseOne(stage, cloud, over.signal).catch((error: unknown) => {
    failed.abort();
    throw error;
  });
  // Waits for both the upgrade and the fault injection, so that the upgrade is not still running when its cluster is removed.
  const [end, away] = await Promise.allSettled([ended, lost]);
  if (end.status === 'rejected') throw end.reason;
  // A run halts soon at a stopped instance, because it cannot know that somebody will start it.
  const hasHalted = stage.watch.has((fact) => fact.kind === 'halted' && isMemberFailure(fact.halt));
  const last =
    hasHalted && away.status === 'fulfilled'
      ? await runToEnd(stage.session, stage.commands.resume)
      : end.value;
  const run = await runOf(stage);
  return {
    run,
    faults: faultsSince(cloud, began),
    checks: [
      provedCheck(last),
      away.status === 'fulfilled'
        ? untouchedCheck(run?.entries ?? [], away.value)
        : notLostCheck(away.reason),
      machinesCheck(stage, cloud),
    ],
  };
}

/** Builds an "undecided" check for the case that the scenario could not kill any member. */
function notLostCheck(reason: unknown): Check {
  const because = errorMessage(reason);
  return {
    name: 'no node was taken down while a member was unreachable',
    held: 'undecided',
    evidence: because,
  };
}

/** Wraps a session so that it stops at once if the scenario fails. */
function stoppable(session: ClusterSession, failed: AbortSignal): ClusterSession {
  const { interrupts } = session;
  const { first, second } = interrupts;
  return {
    ...session,
    interrupts: {
      first,
      second,
      readStopRequest: () => (failed.aborted ? 'now' : interrupts.readStopRequest()),
      until: (safePoint, work) => interrupts.until(safePoint, work),
      [Symbol.dispose]: () => undefined,
    },
  };
}

/** A time span in which a member was down. */
export interface MemberAbsence {
  readonly node: string;
  readonly from: number;
  readonly to: number;
}

async function loseOne(
  { watch, voters, description, session, say, service }: ScenarioContext,
  cloud: LocalCloud,
  over: AbortSignal,
): Promise<MemberAbsence> {
  const names = description.nodes.map(({ name }) => name);
  await poll(
    () => {
      const started = watch.has((fact) => fact.kind === 'step-passed' && fact.step === 'start-service');
      const votes = `${String(voters().length)} of ${String(names.length)} members vote`;
      return Promise.resolve(
        started && voters().length === names.length
          ? { kind: 'done', value: undefined }
          : { kind: 'not-yet', because: votes },
      );
    },
    { what: 'the canary to vote again', everyMs: 50, deadlineMs: canaryMs, signal: over },
  );
  const [canary = ''] = watch.touched;
  const limits = { deadlineMs: canaryMs, signal: over };
  await Promise.all([
    sleep(Math.max(apartMs, 2 * (service.scripted?.sampling.everyMs ?? 0))),
    // A described member may be healthy before its replicas are current. A kill at that time would be a second failure.
    service.scripted && waitForCatchUp({ session, description }, canary, limits),
  ]);
  if (watch.touched.size > 1) throw new Error('the upgrade began its second node before a member was killed');
  const victim = names.filter((name) => !watch.touched.has(name)).find((name) => name !== voters.leader());
  const volume = description.nodes.find(({ name }) => name === victim)?.volumeId ?? '';
  const machine = cloud.machines().find(({ volumes }) => volumes.includes(volume));
  if (victim === undefined || machine === undefined) throw new Error('there is no member left to kill');
  const { instanceId } = machine;
  const from = Date.now();
  say(`killing the instance ${instanceId} of ${victim}`);
  await cloud.machineFaults.inject({ kind: 'kill', name: 'lost-member', instanceId });
  await sleep(awayMs);
  const to = Date.now();
  await session.clients.ec2.send(new StartInstancesCommand({ InstanceIds: [instanceId] }));
  say(`restarted the instance of ${victim}`);
  return { node: victim, from, to };
}

/** Checks that the run took no node down while the killed member was down. Pure. */
export function untouchedCheck(entries: readonly Entry[], { node, from, to }: MemberAbsence): Check {
  const taken = entries.filter(
    ({ at, fact }) => fact.kind === 'effect-intended' && fact.step === 'take-down' && at > from && at < to,
  );
  const name = `no node was taken down while ${node} was unreachable`;
  const seconds = ((to - from) / 1000).toFixed(0);
  return taken.length === 0
    ? { name, held: 'yes', evidence: `none in ${seconds} s` }
    : { name, held: 'no', evidence: `${String(taken.length)} in ${seconds} s` };
}
