import { link, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';

/** The directory in which all clouds on this host register. Only root can start clouds. */
export const defaultRegistryDir = '/var/lib/local-cloud';

/**
 * Identifies a process uniquely. A pid can be reused, but not together with the same start time (clock ticks since boot, field 22 of
 * /proc/PID/stat) and boot id.
 */
export interface ProcessIdentity {
  readonly pid: number;
  readonly startTime: string;
  readonly bootId: string;
}

/** A registered cloud and the process that owns it. */
export interface Owner extends ProcessIdentity {
  readonly cloudId: string;
  readonly stateDir: string;
}

const ownerSchema: z.ZodType<Owner> = z.object({
  cloudId: z.string(),
  pid: z.number(),
  startTime: z.string(),
  bootId: z.string(),
  stateDir: z.string(),
});

/** Registers this process as a cloud's owner, and fails if the id is taken. Call it before creating any resource. */
export async function register(registryDir: string, cloudId: string, stateDir: string): Promise<void> {
  const owner: Owner = { cloudId, stateDir, ...(await identifyThisProcess()) };
  await mkdir(join(registryDir, 'clouds'), { recursive: true, mode: 0o700 });
  const whole = join(registryDir, `${cloudId}.${process.pid}.partial`);
  await writeFile(whole, JSON.stringify(owner), { flush: true });
  // Publish the complete record with link(), which is atomic and fails if the cloud id is taken. A partly written record would look like
  // that of a dead cloud.
  await link(whole, ownerFile(registryDir, cloudId))
    .catch((error: unknown) => {
      throw new Error(`A cloud named ${cloudId} exists already on this host.`, { cause: error });
    })
    .finally(() => rm(whole, { force: true }));
}

/** Returns the unique identity of this process. */
export async function identifyThisProcess(): Promise<ProcessIdentity> {
  return {
    pid: process.pid,
    startTime: (await startTime(process.pid)) ?? '',
    bootId: await bootId(),
  };
}

/** Removes a cloud's registry record, as the last step of its cleanup. */
export async function unregister(registryDir: string, cloudId: string): Promise<void> {
  await rm(ownerFile(registryDir, cloudId), { force: true });
}

/** Lists the registered clouds. Unreadable records are skipped, because their resources are unknown. */
export async function listRegisteredClouds(registryDir: string): Promise<Owner[]> {
  const names = await readdir(join(registryDir, 'clouds')).catch(() => []);
  const ids = names.filter((name) => name.endsWith('.json')).map((name) => name.slice(0, -'.json'.length));
  const texts = await Promise.all(
    ids.map((id) => readFile(ownerFile(registryDir, id), 'utf8').catch(() => '')),
  );
  return texts.flatMap((text) => parseOwner(text) ?? []);
}

/** Whether the process that owns a cloud still runs. */
export async function isAlive(owner: ProcessIdentity): Promise<boolean> {
  return owner.bootId === (await bootId()) && (await startTime(owner.pid)) === owner.startTime;
}

/** Parses a registry record; undefined if it is incomplete. */
export function parseOwner(text: string): Owner | undefined {
  try {
    return ownerSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

/**
 * Extracts a process's start time, field 22 of /proc/PID/stat; undefined for a zombie. The name in field 2 may contain spaces and
 * parentheses, so fields are counted from the last closing parenthesis.
 */
export function startTimeOf(stat: string): string | undefined {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
}

async function startTime(pid: number): Promise<string | undefined> {
  return readFile(`/proc/${pid}/stat`, 'utf8').then(startTimeOf, () => undefined);
}

async function bootId(): Promise<string> {
  return (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim();
}

function ownerFile(registryDir: string, cloudId: string): string {
  return join(registryDir, 'clouds', `${cloudId}.json`);
}
