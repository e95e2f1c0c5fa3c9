import { setTimeout as sleep } from 'node:timers/promises';
import { contextOf, driverFrom, type MemberRefused } from '@moult/member-probe';
import type { LeaderClaim, Leadership } from '@moult/member-probe/internal';
import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import type { PostgresClient } from '../client/client.js';
import { PatroniRefused, PostgresRefused } from '../client/refusal.js';
import { type GuardOutcome, restoreGuard, setGuard } from '../guard/guard.js';
import { storeStartTimeout } from '../settings/start-timeout.js';
import { allowDeclaredPlugins, findPluginObstacle } from '../slots/output-plugins.js';
import { CacheWarmer } from '../warming/cache-warmer.js';
import { postgresObserver, withVotes } from './observe.js';
import type { PostgresDriverOptions } from './options.js';

/** How many rounds of queries one health check of the cluster takes. They share one call's timeout. */
const rounds = 1;

/** The deadline for work that loads libraries in one database (ms). A new root volume fetches each block from S3 at its first read. */
const databaseMs = 60_000;

/** How long a run waits for a checkpoint (ms). If the sentinel then does not fit into the same call, the next call writes it. */
const checkpointMs = 12_000;

/** The wait (ms) for a checkpoint before a switchover. It shares one call with the cache's warming and the switchover itself. */
const handoverCheckpointMs = 4_000;

/** The driver of PostgreSQL with Patroni. It never removes a member and never forces a promotion. */
export function postgresDriver(options: PostgresDriverOptions): ServiceDriver {
  const context = contextOf(options, rounds);
  const checkpointed = new Set<string>();
  const driver = driverFrom(context, {
    observer: postgresObserver(context),
    leadership: createLeadership(options),
    writeSentinel: async (client, { key, value }, limits) => {
      // Every run gets here before it stops a member, so even an unplanned failover finds the plugins allowed.
      await allowDeclaredPlugins(client, limits);
      if (options.adopted !== true) {
        await storeStartTimeout(client, limits);
        await client.prepareOrderChecks?.({ ...limits, deadlineMs: databaseMs });
      }
      // A standby that has the sentinel has this checkpoint too. It only saves time, so it is tried once, and its failure stops no run.
      if (!checkpointed.has(key)) {
        checkpointed.add(key);
        await client.shortenReplay?.({ ...limits, deadlineMs: checkpointMs }).catch(() => undefined);
      }
      const row = await client.writeKeyOnce({ key, value }, limits);
      if (row === null) return { kind: 'again', because: `another client keeps deleting ${key}` };
      return row.value === value ? row.position : { kind: 'refused', because: `${key} holds another value` };
    },
    removalGuard: {
      set: async ({ client }, found, limits) => guardOutcome(await setGuard(client, found, limits)),
      restore: async ({ client }, settings, limits) =>
        guardOutcome(await restoreGuard(client, settings, limits)),
    },
    checkImage: async (client) => {
      const requirements = await client.requirements?.({ deadlineMs: databaseMs });
      return requirements
        ? { requirements }
        : { requirements: [], unproved: ['this client loads no libraries'] };
    },
    isTransient,
  });
  const { vote } = options;
  if (vote === undefined) return driver;
  return {
    ...driver,
    look: async (nodes) => withVotes(...(await Promise.all([driver.look(nodes), vote.look(nodes)]))),
  };
}

function createLeadership({
  slotKeeper,
  connect,
  now,
  adopted,
}: PostgresDriverOptions): Leadership<PostgresClient, LeaderClaim> {
  const warmer = new CacheWarmer({ now, sleep, mayInstall: adopted !== true });
  // A handover may wait minutes for a slot, and takes only one checkpoint.
  const checkpointed = new Set<string>();
  return {
    claim: async (client, limits) => {
      const [database, patroni] = await Promise.all([client.status(limits), client.patroni(limits)]);
      return database.recovering || patroni.unlocked ? null : { name: patroni.name, term: database.timeline };
    },
    transfer: async ({ node: from, client, term }, to, limits) => {
      const target = (await client.members(limits)).find(({ name }) => name === to);
      if (target === undefined)
        return { kind: 'refused', because: `${to} is not among the members of ${from}` };
      if (!target.mayLead) {
        const because = `${to} cannot lead: it has the tag nofailover, or a failover_priority of 0 or less`;
        return { kind: 'refused', because };
      }
      const settings = await client.settings(limits);
      const successor = (): Promise<PostgresClient> => connect(to, limits.signal);
      const obstacle = await findPluginObstacle({ primary: client, successor }, settings, limits);
      if (obstacle !== null) return { kind: 'again', because: obstacle };
      const handover = { primary: client, successor, to, term };
      const warming = limits.isUrgent ? null : await warmer.prepare(handover, limits);
      if (warming !== null) return warming;
      // Patroni's own checkpoint is then short, so little is written during it, and writes pause only while that is flushed.
      if (!limits.isUrgent && !checkpointed.has(`${to} ${String(term)}`))
        await client.shortenReplay?.({ ...limits, deadlineMs: handoverCheckpointMs }).catch(() => undefined);
      checkpointed.add(`${to} ${String(term)}`);
      const delay = await slotKeeper?.prepare({ from, to }, settings, limits);
      if (delay != null) return delay;
      await client.switchOver({ from, to }, limits);
      return 'requested';
    },
    // Only the new primary can confirm a switchover, because the old one stops before the new one accepts writes.
    confirmedBy: 'new-leader',
  };
}

/** SQLSTATE classes: a broken connection, too many connections, or a member that is starting, stopping or just demoted. */
const transientStates = /^(?:08|25006|53300|57P)/;

/** Patroni returns 412 or 503 if a member is not ready or its store is unreachable, and 409 after a race. */
function isTransient(refusal: MemberRefused): boolean {
  if (refusal instanceof PostgresRefused) return transientStates.test(refusal.code);
  return refusal instanceof PatroniRefused && [409, 412, 503].includes(refusal.status);
}

function guardOutcome({ kind }: GuardOutcome): Outcome {
  if (kind === 'done') return done();
  return { kind: 'again', because: 'Patroni’s settings have changed since they were read' };
}
