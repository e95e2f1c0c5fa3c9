import type { TestWrites } from '@moult/report/internal';
import { ask, type Check, type Ports, run, type ServiceRules } from '@moult/rolling-upgrade';
import {
  errorMessage,
  findMemberMs,
  type Journal,
  maxRaisedMemberMs,
  nothingYet,
  type Plan,
  type Progress,
  replay,
  type RunEnd,
} from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { waitForStaleLease } from '../account/stale-lease.js';
import { configuredChecks } from './checks/runner-checks.js';
import { linesFor, nothingShown, type Shown } from '../messages/run-lines.js';
import { describeOtherRunner, RunNotices } from '../messages/run-notices.js';
import { ShortProgress } from '../messages/short-progress.js';
import { withInitialization } from './initialize-members.js';
import type { Deployment, Runner } from './managed-cluster.js';
import { emptyObservation } from './members.js';
import { withMarkerProbe, withWriteProbe } from './write-probe.js';
import { sayDetails } from '../messages/say-details.js';

/** A run and its plan. */
export interface RunToExecute {
  readonly run: string;
  readonly plan: Plan;
  /** The journal of a new run; absent when an existing run is resumed. */
  readonly journal?: Journal;
  /** Set if the run is being aborted so that a rollback can follow at once. */
  readonly precedesRollback?: true;
}

/**
 * Returns the service rules for a run. The service's traits, such as leadership transfer, stay as planned, even after members have changed
 * version.
 */
export function rulesForRun(
  service: Pick<ServiceDefinition, 'rules'>,
  plan: Pick<Plan, 'service' | 'serviceVersion'>,
): ServiceRules {
  return { ...service.rules(emptyObservation, plan.serviceVersion), traits: plan.service };
}

/** Executes a run until it ends or is stopped, and prints its progress. `onWrites` receives the result of the test writes. */
export function executeRun(
  runner: Runner,
  deployment: Pick<Deployment, 'execute' | 'roleNames'>,
  what: RunToExecute,
  onWrites?: (writes: TestWrites) => void,
): Promise<RunEnd> {
  const { plan } = what;
  const short = new ShortProgress(plan, deployment.roleNames);
  return deployment.execute(what.run, plan, ({ ports, writer, markerWrites, initialize }) => {
    // A creation can stop after any call, because a new cluster has no quorum to protect and accepts no writes yet.
    const safePoint = plan.forms === 'yes' ? 'after the current call' : 'when no node is out';
    const work = (follow?: Runner['onEvent']): Promise<RunEnd> =>
      runner.interrupts.until(safePoint, () => runEngine(runner, ports, { ...what, short }, follow));
    if (plan.forms === 'yes' && initialize !== undefined)
      return withInitialization({ initialize, say: runner.say }, work);
    if (plan.forms === 'yes' || runner.writeProbe === 'off') return work();
    const roundTripMs = (): number => ports.eyes.roundTripMs?.() ?? 0;
    const nodes = plan.resize ? plan.skipped.map(({ node }) => node) : plan.nodes.map(({ name }) => name);
    const watched = { nodes, say: runner.say, roundTripMs, onWrites };
    if (writer !== undefined) return withWriteProbe({ ...watched, writer }, work);
    return markerWrites === undefined ? work() : withMarkerProbe(watched, markerWrites, work);
  });
}

/**
 * Returns a run's hooks, alarms and other checks. Safety rule: they never delay a rollback, so `run-end` hooks are skipped before one, and
 * an invalid configuration is only a warning. An upgrade that lacks its planned checks pauses between nodes.
 */
function checksFor(runner: Runner, { precedesRollback }: RunToExecute): readonly Check[] {
  try {
    const checks = configuredChecks(runner.checks);
    if (precedesRollback === undefined) return checks;
    return checks.map((check) => ({ ...check, at: check.at.filter((point) => point !== 'run-end') }));
  } catch (error) {
    runner.say(`warning: no check or hook will run: ${errorMessage(error)}`);
    return [];
  }
}

async function runEngine(
  runner: Runner,
  ports: Ports,
  what: RunToExecute & { readonly short: ShortProgress },
  follow: Runner['onEvent'],
): Promise<RunEnd> {
  const { holder, interrupts, say } = runner;
  const { plan, journal } = what;
  const events = run(
    { ...ports, journal: journal ?? ports.journal, checks: checksFor(runner, what) },
    {
      plan: journal === undefined ? null : plan,
      holder,
      stop: { wish: () => interrupts.readStopRequest() },
      leaseMs: plan.settings.leaseMs,
    },
  );
  if (journal === undefined) await raiseToConfiguredMemberMs(runner, ports, plan);
  const notices = new RunNotices(plan, runner.hints);
  let shown: Shown = { ...nothingShown, forms: plan.forms, roles: runner.roleNames };
  for (;;) {
    const next = await events.next();
    if (next.done === true) {
      const end = next.value;
      const isFreeNow = end.kind === 'busy' && (await waitForStaleLease(end, say, interrupts.first));
      if (isFreeNow) return runEngine(runner, ports, what, follow);
      await explainBusyEnd(end, ports, runner);
      return end;
    }
    follow?.(next.value);
    runner.onEvent?.(next.value);
    const printed = linesFor(shown, next.value);
    shown = printed.shown;
    sayDetails(runner, printed.lines, what.short.render(next.value, printed.lines));
    for (const line of notices.render(next.value)) say(line);
  }
}

/** Journals a configured `memberMs` that is higher than that of a resumed run, so that it also reaches a runner that is still alive. */
async function raiseToConfiguredMemberMs(
  { settings, holder }: Runner,
  ports: Ports,
  plan: Plan,
): Promise<void> {
  const configured = settings?.['memberMs'];
  if (typeof configured !== 'number' || !Number.isInteger(configured)) return;
  const memberMs = Math.min(configured, maxRaisedMemberMs);
  if (memberMs <= findMemberMs({ plan, progress: await readProgress(ports) })) return;
  // If the journal refuses because the run has ended, the engine reports that end.
  await ask(ports, { kind: 'raise-member-timeout', memberMs, because: 'raised in the settings', by: holder });
}

/** If another process is executing this run, prints what it does with the operator's requests, or how to stop it. */
async function explainBusyEnd(end: RunEnd, ports: Ports, { say, hints }: Runner): Promise<void> {
  if (end.kind !== 'busy') return;
  // The journal only improves the message, so the run's end is reported even if it cannot be read.
  const progress = await readProgress(ports).catch(() => nothingYet);
  for (const line of describeOtherRunner(end.by, progress, hints)) say(line);
}

async function readProgress({ journal }: Ports): Promise<Progress> {
  return replay(nothingYet, await journal.read(0));
}
