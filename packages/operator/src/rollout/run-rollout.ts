import { randomBytes } from 'node:crypto';
import { clusterInstances, type RunRecord, tagKeys, tagOf } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import {
  type Journal,
  type Plan,
  type Ports,
  run,
  type RunEnd,
  type ServiceRules,
  type ServiceSeen,
} from '@moult/rolling-upgrade';
import { type ClusterSession, clusterId } from '../provisioned/session/cluster-session.js';
import { printedPlan } from '../render/plan-lines.js';
import { linesFor, nothingShown, type Shown } from '../render/run-lines.js';
import type { ServiceDefinition, KeyValueClient } from '@moult/service';
import { waitForStaleLease } from '../account/stale-lease.js';
import { confirmWriteLoss, type Confirm } from './confirm-write-loss.js';
import type { RolloutRequest } from './plan-rollout.js';
import {
  pointedJournalAt,
  recordsOf,
  type RunRecords,
  type RunSeen,
  runName,
  runToResume,
} from './current-run.js';
import { reportKeptSnapshots } from './kept-snapshots.js';
import { openRun } from '../provisioned/rollout/open-run.js';
import { type RunOrigin, runOrigin } from '../provisioned/rollout/run-origin.js';
import { withWriteProbe } from './write-probe.js';

/** Begins a run with a plan, says what happens, and ends as the engine ends. */
export async function startRollout(
  session: ClusterSession,
  wanted: RolloutRequest & {
    readonly plan: Plan;
    readonly after: RunSeen;
    /** Who is asked before writes are lost. */
    readonly confirm?: Confirm | undefined;
    /** Omit to take it from the running instances. */
    readonly origin?: RunOrigin | undefined;
  },
): Promise<RunEnd> {
  await confirmWriteLoss(wanted.plan, wanted.confirm);
  const { plan, after, intent, description } = wanted;
  for (const line of printedPlan(plan)) session.say(line);
  const origin = wanted.origin ?? (intent === 'create' ? {} : await observeOrigin(session, plan, after));
  const next = newRun(session, recordsOf(session), {
    intent,
    release: session.release.name,
    after,
    ...origin,
  });
  return executeRollout(session, description, { ...next, begins: plan, plan });
}

async function observeOrigin(session: ClusterSession, plan: Plan, last: RunSeen): Promise<RunOrigin> {
  const instances = await clusterInstances(session.clients.ec2Reads, clusterId(session));
  const running = instances.map(({ image, tags }) => ({
    imageId: image,
    release: tagOf(tags, tagKeys.release) ?? plan.release,
  }));
  return runOrigin(plan, running, last);
}

/** Goes on with the run that is under way, by the plan in its journal. */
export async function resumeRollout(
  session: ClusterSession,
  description: ClusterDescription,
  seen: RunSeen,
): Promise<RunEnd> {
  return executeRollout(session, description, { ...runToResume(seen), begins: null });
}

/** Names a new run. Its journal begins only if no other run has begun since `after` was read. */
export function newRun(
  { holder, now, typed }: Pick<ClusterSession, 'holder' | 'now' | 'typed'>,
  records: RunRecords,
  {
    after,
    ...record
  }: Omit<RunRecord, 'by' | 'run' | 'since'> & { readonly after: Pick<RunSeen, 'pointer'> },
): { readonly run: string; readonly journal: Journal } {
  const run = runName(now(), randomBytes(2).toString('hex'));
  const next = { run, ...record, by: holder, since: now().toISOString() };
  const status = typed.other('status');
  return { run, journal: pointedJournalAt(records, { next, after: after.pointer, status }) };
}

/** Rules for a run: what its plan says of the service stays true until its end, whatever its members have become since. */
export function rulesForRun(
  service: Pick<ServiceDefinition, 'rules'>,
  plan: Pick<Plan, 'service' | 'serviceVersion'>,
): ServiceRules {
  return { ...service.rules(noMembersSeen, plan.serviceVersion), traits: plan.service };
}

const noMembersSeen: ServiceSeen = { members: [], guard: { kind: 'unread' }, unsafe: [] };

async function executeRollout(
  session: ClusterSession,
  description: ClusterDescription,
  {
    run,
    journal,
    ...what
  }: Pick<RunToExecute, 'begins' | 'plan'> & { readonly run: string; readonly journal?: Journal },
): Promise<RunEnd> {
  const { release, writes = 'left' } = session;
  const { service } = release;
  await using cluster = await openRun(session, { description, rules: rulesForRun(service, what.plan), run });
  const { ports, reach } = cluster;
  const writer = service.keyValue?.bind(service, reach);
  const end = await executeRun(session, journal === undefined ? ports : { ...ports, journal }, {
    ...what,
    writes,
    nodes: reach.nodes,
    writer,
  });
  if (end.kind === 'finished') await reportKeptSnapshots(session, what.plan.hash);
  return end;
}

/** A run, and the cluster that people write to meanwhile. */
interface RunToExecute {
  /** The plan of a run that is to begin; null: it has one in its journal. */
  readonly begins: Plan | null;
  /** The plan that it follows, new or not. */
  readonly plan: Plan;
  readonly writes: 'tried' | 'left';
  readonly nodes: readonly string[];
  readonly writer: ((node: string) => Promise<Pick<KeyValueClient, 'delete' | 'write'>>) | undefined;
}

/** Executes a run until it ends or somebody stops it, with writes tried beside it where a cluster stands that people write to. */
export async function executeRun(who: Runner, ports: Ports, what: RunToExecute): Promise<RunEnd> {
  const { forms } = what.plan;
  // A cluster that is being formed has no quorum that a stop could leave short.
  const safePoint = forms === 'yes' ? 'after the call under way' : 'when no node is out';
  const work = (): Promise<RunEnd> => who.interrupts.until(safePoint, () => runEngine(who, ports, what));
  const { nodes, writer, writes } = what;
  return forms === 'no' && writes === 'tried' && writer !== undefined
    ? withWriteProbe({ nodes, writer, say: who.say }, work)
    : work();
}

/** Who executes a run, and whom it is told to. */
export type Runner = Pick<ClusterSession, 'holder' | 'interrupts' | 'onEvent' | 'say'>;

/** Runs the engine to the end of a run, or to where it is stopped, and says what happens. */
async function runEngine(
  session: Runner,
  ports: Ports,
  what: Pick<RunToExecute, 'begins' | 'plan'>,
): Promise<RunEnd> {
  const { forms, settings } = what.plan;
  const { holder, interrupts: stop } = session;
  const events = run(ports, { plan: what.begins, holder, stop, leaseMs: settings.leaseMs });
  let shown: Shown = { ...nothingShown, forms };
  for (;;) {
    const next = await events.next();
    if (next.done === true) {
      const end = next.value;
      const { say, interrupts } = session;
      if (end.kind === 'busy' && (await waitForStaleLease(end, say, interrupts.first))) {
        return runEngine(session, ports, what);
      }
      return end;
    }
    session.onEvent?.(next.value);
    const { lines, shown: now } = linesFor(shown, next.value);
    shown = now;
    for (const line of lines) session.say(line);
  }
}
