import { markFounding } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, CommandFailed, type ServiceDefinition } from '@moult/service';
import { rulesForRun } from '../../rollout/execute-run.js';
import { settleLocalSnapshots } from '../../rollout/local-snapshots.js';
import type { Deployment } from '../../rollout/managed-cluster.js';
import {
  readCurrentStackState,
  storesOf,
  runnerOf,
  type CommandSession,
} from '../session/cluster-session.js';
import { holdServiceAddresses } from '../stack/hold-addresses.js';
import { applyDataLimits } from './data-limits.js';
import { reportKeptSnapshots } from './kept-snapshots.js';
import { openRun } from './open-run.js';
import { publishMembers } from './publish-resize.js';
import { requireRunLogins } from './rejected-logins.js';

/** Opens a run on a stack's nodes for the duration of `work`, with the steps before and after it. */
export async function executeOnStack(
  session: CommandSession,
  stack: { readonly description: ClusterDescription; readonly isResumed?: boolean },
  { run, plan }: { readonly run: string; readonly plan: Plan },
  work: Parameters<Deployment['execute']>[2],
): ReturnType<Deployment['execute']> {
  const { clients, folder, release } = session;
  const { description } = stack;
  // The lease is free between Terraform and the run, so an abort may have ended the resize.
  if (plan.resize !== undefined && (await readCurrentStackState(session))?.description?.resize === undefined)
    throw CommandFailed.of(
      'under-way',
      3,
      'Another command has ended the resize.',
      session.hints.other('status'),
    );
  // A resumed run claims the service addresses again, because that of a node without an instance may have been released while the run
  // was stopped.
  if (stack.isResumed === true)
    await holdServiceAddresses(session.clients.ec2Reads, description, session.hints);
  await requireRunLogins(session, description, plan);
  await applyDataLimits(session, description, plan);
  const { service } = release;
  if (isFirstCreation(plan))
    await markFounding(
      clients.ec2Reads,
      plan.nodes.map(({ volume }) => volume),
      'begun',
    );
  // A repair launches instances with the release that the nodes ran, which may differ from the one that Terraform last applied.
  const launched = plan.intent === 'heal' ? { ...description, release: plan.release } : description;
  const rules = rulesForRun(service, plan);
  await using opened = await openRun(session, { description: launched, rules, run, plan });
  const end = await work({
    ports: publishMembers(session, description, opened.ports),
    ...bindTestWrites(service, opened.reach, plan),
    initialize: service.provisioning?.initialize?.bind(service.provisioning, opened.reach, description),
  });
  if (end.kind === 'finished') await reportKeptSnapshots(storesOf(session), plan.hash, runnerOf(session));
  await settleLocalSnapshots(folder, end, session.say);
  return end;
}

/** The ways in which a run can measure the pauses of writes. */
function bindTestWrites(
  service: ServiceDefinition,
  connection: ClusterConnection,
  { hash }: Plan,
): Pick<Parameters<Parameters<Deployment['execute']>[2]>[0], 'markerWrites' | 'writer'> {
  return {
    writer: service.keyValue?.bind(service, connection),
    markerWrites: service.markerWrites?.(connection, hash),
  };
}

function isFirstCreation({ forms, moves, nodes }: Plan): boolean {
  return forms === 'yes' && moves.filter(({ change }) => change === 'join').length === nodes.length;
}
