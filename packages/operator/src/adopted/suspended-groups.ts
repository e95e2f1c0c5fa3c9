import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { GroupSuspension, type SuspendedGroup, objectText, removeObject } from '@moult/aws';
import type { RunEnd } from '@moult/rolling-upgrade';
import { z } from 'zod';
import { CommandFailed } from '@moult/service';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

const noteSchema: z.ZodType<readonly SuspendedGroup[]> = z.array(
  z.object({ name: z.string(), processes: z.array(z.string()).min(1) }),
);

/**
 * Suspends the Auto Scaling processes that would replace a rebooting node. They are recorded first, so that after a kill the next command resumes
 * exactly those, and none that the owner suspended.
 * @throws {CommandFailed} (4) if a group has more than one instance.
 */
export async function suspendGroups(account: Account, cluster: AdoptedCluster): Promise<void> {
  const names = groupsOf(cluster);
  if (names.length === 0) return;
  using groups = new GroupSuspension(account.cloud.client);
  const noted = await readNote(account, cluster);
  const found = await groups.toHold(names);
  if (found.kind === 'refused') throw CommandFailed.of('shared-scaling-group', 4, found.because);
  const all = merged(noted, found.groups);
  if (all.length > noted.length || found.groups.length > 0) await writeNote(account, cluster, all);
  await groups.hold(found.groups);
  for (const { name, processes } of found.groups)
    account.say(`Auto Scaling group ${name}: ${processes.join(', ')} suspended until the run has ended`);
}

/**
 * Runs work that stops nodes while Auto Scaling is suspended, and resumes it once all nodes are back. If an abort leaves a node out of service, the run
 * that recovers it resumes Auto Scaling.
 */
export async function withGroupsSuspended<End>(
  account: Account,
  cluster: AdoptedCluster,
  {
    work,
    isOver,
  }: { readonly work: () => Promise<End>; readonly isOver: (end: End) => Promise<boolean> | boolean },
): Promise<End> {
  await suspendGroups(account, cluster);
  const end = await work();
  if (await isOver(end)) await resumeGroups(account, cluster);
  return end;
}

/** Whether all nodes are in service after a run. An aborted run lists only the nodes that it stopped itself, so the members' health is checked too. */
export async function areAllNodesBack(end: RunEnd, allHealthy: () => Promise<boolean>): Promise<boolean> {
  if (end.kind !== 'finished' || end.left.length > 0) return false;
  return end.outcome === 'done' || (await allHealthy());
}

/** Resumes the Auto Scaling processes that Moult suspended, if any. */
export async function resumeGroups(account: Account, cluster: AdoptedCluster): Promise<void> {
  if (groupsOf(cluster).length === 0) return;
  const noted = await readNote(account, cluster);
  if (noted.length === 0) return;
  using groups = new GroupSuspension(account.cloud.client);
  await groups.letGo(noted);
  await removeObject(account.clients.s3, noteAt(account, cluster));
  account.say(`Auto Scaling is resumed for ${noted.map(({ name }) => name).join(', ')}`);
}

/** The status line about suspended Auto Scaling groups; empty if there are none. */
export async function heldLine(account: Account, cluster: AdoptedCluster): Promise<readonly string[]> {
  if (groupsOf(cluster).length === 0) return [];
  const names = (await readNote(account, cluster)).map(({ name }) => name);
  if (names.length === 0) return [];
  return [`Auto Scaling is held off for ${names.join(', ')}, until a run has ended with no node out`];
}

/** Merges newly suspended processes with the recorded ones, without duplicates. Pure. */
function merged(
  noted: readonly SuspendedGroup[],
  more: readonly SuspendedGroup[],
): readonly SuspendedGroup[] {
  const names = [...new Set([...noted, ...more].map(({ name }) => name))];
  return names.map((name) => {
    const processes = [...noted, ...more].filter((one) => one.name === name).flatMap((one) => one.processes);
    return { name, processes: [...new Set(processes)] };
  });
}

function groupsOf({ nodes }: AdoptedCluster): readonly string[] {
  return [...new Set(nodes.flatMap(({ group }) => group ?? []))];
}

function noteAt(
  { stateBucket }: Account,
  { name }: AdoptedCluster,
): { readonly bucket: string; readonly key: string } {
  const { bucket, prefix } = adoptedPlace(stateBucket, name);
  return { bucket, key: `${prefix}held-groups.json` };
}

async function readNote(account: Account, cluster: AdoptedCluster): Promise<readonly SuspendedGroup[]> {
  const { bucket: Bucket, key: Key } = noteAt(account, cluster);
  try {
    const answer = await account.clients.s3.send(new GetObjectCommand({ Bucket, Key }));
    return noteSchema.parse(JSON.parse((await objectText(answer, Key)) ?? ''));
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return [];
    throw error;
  }
}

async function writeNote(
  account: Account,
  cluster: AdoptedCluster,
  held: readonly SuspendedGroup[],
): Promise<void> {
  const { bucket: Bucket, key: Key } = noteAt(account, cluster);
  await account.clients.s3.send(new PutObjectCommand({ Bucket, Key, Body: JSON.stringify(held) }));
}
