import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { AccessKey } from './endpoint/keys.js';
import {
  isAlive,
  defaultRegistryDir,
  identifyThisProcess,
  type ProcessIdentity,
} from './machines/registry.js';

/** The connection details of a cloud on this host, which other processes of the same user can discover. */
export interface RunningCloud {
  readonly cloudId: string;
  /** The endpoint URL, `http://127.0.0.1:<port>`. */
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: AccessKey;
  /** The account id; omitted if it is the default. */
  readonly accountId?: string;
  /** The id of the cloud's owning process. */
  readonly pid: number;
  /** The time at which the cloud became ready (ISO 8601). */
  readonly since: string;
}

/** A running cloud's record: its client settings and the identity of its process. */
type Announcement = RunningCloud & ProcessIdentity;

const schema: z.ZodType<Announcement> = z.object({
  cloudId: z.string(),
  endpoint: z.url(),
  region: z.string(),
  credentials: z.object({ accessKeyId: z.string(), secretAccessKey: z.string() }),
  accountId: z.string().exactOptional(),
  pid: z.int(),
  since: z.string(),
  startTime: z.string(),
  bootId: z.string(),
});

/**
 * Lists the running clouds, oldest first. Records have mode 0600, because a cloud's key can start containers, so only the user who started
 * a cloud finds it. `registryDir` is as in {@link StartOptions}.
 */
export async function listRunningClouds(
  options: { readonly registryDir?: string } = {},
): Promise<readonly RunningCloud[]> {
  const directory = directoryOf(options.registryDir ?? defaultRegistryDir);
  const names = await readdir(directory).catch(() => []);
  const found = await Promise.all(
    names.filter((name) => name.endsWith('.json')).map((name) => readRunning(join(directory, name))),
  );
  return found.flatMap((cloud) => cloud ?? []).sort((a, b) => a.since.localeCompare(b.since));
}

/** The message for an empty list of clouds, which proves nothing about those of root unless this user is root. */
export function describeNoClouds(): string {
  return process.getuid?.() === 0
    ? 'No cloud is running.'
    : 'This user has no running cloud. For one that was started under sudo, run this command under sudo too.';
}

async function readRunning(file: string): Promise<RunningCloud | undefined> {
  const announcement = parse(await readFile(file, 'utf8').catch(() => ''));
  if (announcement === undefined) return undefined;
  const { startTime, bootId, ...cloud } = announcement;
  return (await isAlive({ pid: cloud.pid, startTime, bootId })) ? cloud : undefined;
}

function parse(text: string): Announcement | undefined {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    // Skip a foreign file or a record in another version's format.
    return undefined;
  }
}

/** Records a ready cloud so that other processes can find it, and removes the records of dead clouds. */
export async function announce(
  registryDir: string,
  cloud: Omit<RunningCloud, 'pid' | 'since'>,
): Promise<void> {
  const directory = directoryOf(registryDir);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await withdrawDead(registryDir);
  const announcement: Announcement = {
    ...cloud,
    since: new Date().toISOString(),
    ...(await identifyThisProcess()),
  };
  const whole = join(directory, `.${cloud.cloudId}.partial`);
  await writeFile(whole, JSON.stringify(announcement), { mode: 0o600 });
  await rename(whole, join(directory, `${cloud.cloudId}.json`));
}

/** Removes the record of a cloud that is stopping. */
export async function withdraw(registryDir: string, cloudId: string): Promise<void> {
  await rm(join(directoryOf(registryDir), `${cloudId}.json`), { force: true });
}

/** Removes the records of killed clouds, because a root key must not outlive its cloud. */
export async function withdrawDead(registryDir: string): Promise<void> {
  const directory = directoryOf(registryDir);
  for (const name of await readdir(directory).catch(() => [])) {
    const file = join(directory, name);
    const announcement = parse(await readFile(file, 'utf8').catch(() => ''));
    if (announcement !== undefined && !(await isAlive(announcement))) await rm(file, { force: true });
  }
}

function directoryOf(registryDir: string): string {
  return join(registryDir, 'running');
}
