import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type ImageFacts, printReport, renderHtml, type RunReport } from '@moult/report';
import { errorMessage, type Plan } from '@moult/rolling-upgrade';
import { type ClusterSession, currentStackState, clusterId } from '../provisioned/session/cluster-session.js';
import type { ExitCode } from '@moult/service';
import { currentRun, type RunSeen } from '../rollout/current-run.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { nodesOf } from '../provisioned/engine/release-of.js';
import { withAppliedChanges } from './applied-changes.js';
import { withEvent, withSight, type CommandRecord, emptyRecord } from './command-record.js';
import { environmentOf } from './environment.js';
import { imageFacts } from './image-facts.js';
import { type NodesSeen, nodesSeen } from './nodes-seen.js';
import { type RunBefore, writtenBefore } from './run-before.js';
import { type CommandEnd, runReport } from './run-report.js';
import { stackIn, type StackSeen } from '../provisioned/stack/stack-changes.js';

/**
 * Does a command's work, and then writes the report of the run that it carried on, however that ended: JSON and page, in the folder
 * of the environment. It tells what the command itself saw. The command ends as it would without; a report that cannot be written is said,
 * and no more.
 */
export async function withReport(
  session: ClusterSession,
  work: (session: ClusterSession) => Promise<ExitCode>,
): Promise<ExitCode> {
  let record = emptyRecord;
  const heard: ClusterSession = {
    ...session,
    onSeen: (sight) => {
      record = withSight(record, sight);
      session.onSeen?.(sight);
    },
    onApplied: (changes) => {
      record = { ...record, applied: withAppliedChanges(record.applied, changes) };
      session.onApplied?.(changes);
    },
    onEvent: (event) => {
      record = withEvent(record, event);
      session.onEvent?.(event);
    },
  };
  const told = async (ended: CommandEnd): Promise<void> => {
    await writeReport(session, record, ended).catch((error: unknown) => {
      session.say(`no report was written: ${errorMessage(error)}`);
    });
  };
  let code: ExitCode;
  try {
    code = await work(heard);
  } catch (error) {
    await told({ kind: 'failed', says: errorMessage(error) });
    throw error;
  }
  await told({ kind: 'code', code });
  return code;
}

/** Writes it and says where; nothing when the command has carried on no run. */
async function writeReport(session: ClusterSession, record: CommandRecord, ended: CommandEnd): Promise<void> {
  if (record.work === 'none') return;
  const seen = await currentRun(session);
  const { plan } = seen.progress;
  const run = seen.pointer.record?.run;
  if (plan === null || run === undefined) return;
  const folder = join(session.folder, 'reports', run);
  const file = join(folder, 'report.json');
  const report = await gathered(session, { plan, run, seen, record, ended, file });
  await mkdir(folder, { recursive: true });
  await writeFile(file, printReport(report));
  const page = join(folder, 'report.html');
  await writeFile(page, renderHtml(report));
  session.say(`report: ${page}   and ${file}`);
}

interface Gathering {
  readonly plan: Plan;
  readonly run: string;
  readonly seen: RunSeen;
  readonly record: CommandRecord;
  readonly ended: CommandEnd;
  /** Where the report of an earlier part of this run lies, if there was one on this machine. */
  readonly file: string;
}

async function gathered(
  session: ClusterSession,
  { plan, run, seen, record, ended, file }: Gathering,
): Promise<RunReport> {
  const stack = record.stack.last ?? stackIn(await currentStackState(session));
  const before = record.work === 'began' ? await foundBefore(session, record) : await writtenBefore(file);
  return runReport({
    run,
    plan,
    ended,
    entries: seen.entries,
    nodesBefore: before?.nodes ?? null,
    releaseBefore: before?.release ?? null,
    // Without the report of its first part, the changes of a resumed run are unknown.
    terraform: before?.terraform == null ? null : withAppliedChanges(before.terraform, record.applied),
    nodesAfter: stack === null ? null : await nodesNow(session, record, stack).catch(() => null),
    images: { from: before?.image ?? null, to: await imageTo(session, plan) },
    environment: await environmentOf(session),
  });
}

/** What the command saw before it began the run; null when it saw no stack. */
async function foundBefore(
  { clients }: ClusterSession,
  { stack: { first }, before }: CommandRecord,
): Promise<RunBefore | null> {
  if (first === null) return null;
  const { description } = first;
  return {
    release: description.release,
    image: await imageFacts(clients.ec2Reads, description.imageId),
    nodes: before === null ? null : nodesSeen(nodesOf(description), before),
    terraform: [],
  };
}

/** As the command saw them last; it looks where nobody did since the run ended. Rejects when EC2 does not answer. */
async function nodesNow(
  session: ClusterSession,
  { now }: CommandRecord,
  { description }: StackSeen,
): Promise<NodesSeen> {
  const nodes = nodesOf(description);
  if (now !== null) return nodesSeen(nodes, now);
  await using opened = await openObservedCluster(session, description);
  return nodesSeen(
    nodes,
    await observeUntilHealthy(opened.eyes, { cluster: clusterId(session).cluster, nodes }),
  );
}

async function imageTo({ clients }: ClusterSession, { image }: Plan): Promise<ImageFacts> {
  const { id, name, version } = image;
  const plain = { id, name, version, digest: null, base: null, sources: [] };
  return (await imageFacts(clients.ec2Reads, id)) ?? plain;
}
