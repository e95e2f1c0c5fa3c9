import { type Clients, poll, thisProcess } from '@moult/aws/internal';
import { listClusterResources, removeEnvironment, resourceLines } from '@moult/operator/internal';
import { removeBuiltImages, removeKilledBuilds } from './remove-built-images.js';
import { removeSnapshots } from './remove-snapshots.js';
import { isOver, readRecords, removeRecord } from './run-record.js';

/** The location of an account's rehearsal records, and the clients for deleting their resources. */
export interface AccountParts {
  readonly clients: Clients;
  readonly stateBucket: string;
  /** This host's reports folder, in which a killed rehearsal may have left data. */
  readonly reportsFolder: string;
  readonly say: (line: string) => void;
}

/**
 * Retry interval and timeout (ms) for deleting an environment. Terraform may outlive its killed rehearsal, and EC2 keeps listing deleted
 * resources for a while.
 */
const polling = { everyMs: 2_000, deadlineMs: 900_000 };

/**
 * Deletes a rehearsal's unfinished builds, its environment, then its images, then its record. Rejects with an Error that names the leftover resources; the record
 * is then kept, so that the next call retries.
 */
export async function removeRun(parts: AccountParts, environment: string): Promise<void> {
  const { clients, stateBucket, say } = parts;
  const of = { environment, cluster: null };
  // The cleanup is never aborted: a user who interrupts also wants the resources deleted.
  const { signal } = new AbortController();
  // The instances of a build may be in a VPC that belongs to the environment.
  await removeKilledBuilds(clients.ec2Reads, environment, say);
  await poll(
    async () => {
      const left = resourceLines(await listClusterResources(parts, of));
      if (left.length === 0) return { kind: 'done', value: undefined };
      await removeEnvironment({ clients, stateBucket, say, signal, ...of });
      return { kind: 'not-yet', because: `leftover resources: ${left.join(', ')}` };
    },
    { ...polling, what: `the removal of ${environment}` },
  );
  await removeBuiltImages(clients.ec2Reads, environment, say);
  await removeRecord(clients.s3, stateBucket, environment);
}

/** Deletes the resources of killed rehearsals only, and returns the names of their environments. */
export async function removeKilledRuns(parts: AccountParts): Promise<readonly string[]> {
  const { clients, stateBucket, say } = parts;
  const world = { here: thisProcess(), now: new Date() };
  const removed: string[] = [];
  for (const record of await readRecords(clients.s3, stateBucket)) {
    const { environment, expires } = record;
    if (isOver(record, world)) {
      say(`removing the leftover resources of the rehearsal ${environment}`);
      await removeSnapshots(parts.reportsFolder, environment);
      await removeRun(parts, environment);
      removed.push(environment);
    } else {
      say(
        `the rehearsal ${environment} is still running or was kept for inspection; skipping it until it expires at ${expires}`,
      );
    }
  }
  return removed;
}
