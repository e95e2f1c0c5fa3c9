import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ClusterSession,
  emptyObservation,
  findSuspect,
  type Interrupts,
  quoteLog,
  readServiceLogs,
  readStackDescription,
  type ServiceLogs,
} from '@moult/operator/internal';
import { errorMessage, type Halt } from '@moult/rolling-upgrade/internal';
import { watchCluster } from '../cluster/watched-cluster.js';
import type { RehearsedService } from '../rehearsed-service.js';
import type { Show } from '../show/show.js';

/** Reads the service's log on every node of a rehearsal's cluster, without Moult's secrets. */
export async function readClusterLogs(session: ClusterSession): Promise<ServiceLogs> {
  const { clients, config, release, stateBucket: bucket } = session;
  const { name } = release.service;
  const place = { bucket, environment: config.environment, cluster: config.cluster ?? name };
  await using cluster = await watchCluster(session, await readStackDescription(clients.s3, place));
  return await readServiceLogs(cluster.reach, name);
}

/** The parts of a rehearsal that saving its logs needs. */
interface SavingParts {
  readonly folder: string;
  readonly show: Show;
  readonly service: RehearsedService;
  readonly interrupts: Interrupts;
}

/**
 * Saves the logs in a rehearsal's folder, and quotes that of the node at which its run has halted. A second interrupt ends the wait for
 * them. Never rejects, because the cleanup follows.
 */
export async function saveServiceLogs(
  { folder, show, service, interrupts: { second } }: SavingParts,
  read: () => Promise<ServiceLogs>,
  { halt, hasPassed }: { readonly halt: Halt | null; readonly hasPassed: boolean },
): Promise<void> {
  try {
    second.throwIfAborted();
    const logs = await Promise.race([read(), once(second, 'abort').then(() => new Map<string, string>())]);
    if (logs.size === 0) return;
    const suspect = halt === null || hasPassed ? null : findSuspect(halt);
    const { sources } = service.to.service.rules(emptyObservation, '');
    for (const line of suspect === null ? [] : quoteLog(logs, suspect, sources?.start)) show.say(line);
    const saved = join(folder, 'journals');
    await mkdir(saved, { recursive: true });
    for (const [name, text] of logs)
      await writeFile(join(saved, `${name}.log`), `${text}\n`, { mode: 0o600 });
    show[hasPassed ? 'detail' : 'say'](`the journals of the nodes are in ${saved}`);
  } catch (error) {
    show.detail(`the journals of the nodes are not saved: ${errorMessage(error)}`);
  }
}
