import { leaseEnded, outcomeOfError } from '@moult/member-probe/internal';
import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, DriverInput } from '@moult/service';
import { memberOf, createNodeNamer } from '../client/connect.js';
import { readIdentity } from '../client/facts.js';
import { isTransient } from '../client/refusal.js';
import { readRing } from '../client/ring.js';
import { ensureOwnSchema, mixedVersions } from '../client/schema.js';
import { RepairAttendant } from '../data-repair/attendant.js';
import { addDataRepairs } from './data-repairs.js';
import { listAdvancing } from '../data-repair/owed.js';
import { StartGuard } from './start-guard.js';
import { limitsOf, listSilent, observe, type Reading } from './observe.js';
import { Sentinels } from './sentinels.js';
import { readWork } from './work.js';

/** The driver of a Cassandra cluster. It changes nothing but Moult's own keyspaces, and starts the data repairs that nodes owe. */
export function cassandraDriver({
  connection,
  rules,
  acceptedRevivals,
}: Pick<DriverInput, 'acceptedRevivals' | 'connection' | 'rules'>): ServiceDriver {
  const sentinels = new Sentinels();
  const attendant = new RepairAttendant(connection);
  const startGuard = new StartGuard(connection, acceptedRevivals);
  return {
    rules,
    look: async (nodes, focus) => {
      const reading = await observe(connection, sentinels, nodes);
      startGuard.record(reading);
      if (focus === undefined || connection.run === undefined) return addWork(connection, reading, []);
      const records = attendant.follow(reading.reports, focus.returning);
      const seen = await addWork(connection, reading, listAdvancing(records.ledgers));
      return addDataRepairs({ ...reading, seen }, records);
    },
    checkStart: (node) => startGuard.check(node),
    transferLeadership: () => Promise.resolve({ kind: 'refused', because: 'Cassandra has no leader' }),
    saveSnapshot: async (plan, node, { notAfter }) => {
      const beforeSend = (): void => {
        if (connection.now() >= notAfter) throw leaseEnded;
      };
      try {
        beforeSend();
        if (!(await ensureOwnSchema(connection, node)))
          return {
            kind: 'refused',
            because: `the table for sentinel keys must be created, and ${mixedVersions}`,
          };
        const [member, nameOf] = [
          await memberOf(connection, node).locate(),
          await createNodeNamer(connection),
        ];
        const limits = limitsOf(connection);
        const ring = await readRing(member, await readIdentity(member, nameOf, limits), nameOf, limits);
        await sentinels.write(member, ring, plan, { ...limits, beforeSend });
        return done({ index: Math.round(connection.now()) });
      } catch (error) {
        return outcomeOfError(error, isTransient);
      }
    },
    // Cassandra never removes an absent member by itself.
    setGuard: () => Promise.resolve(done()),
    restoreGuard: () => Promise.resolve(done()),
  };
}

/** A rebuilt node accepts no query, so every unreachable node may be repairing; the engine counts that only for one that it rebuilds. */
async function addWork(
  connection: ClusterConnection,
  { seen, reports }: Reading,
  repairing: readonly string[],
): Promise<ObservedService> {
  const nodes = [...listSilent(seen), ...repairing];
  const work = reports.map((facts) =>
    readWork(memberOf(connection, facts.node), facts, nodes, limitsOf(connection)),
  );
  return { ...seen, work: (await Promise.all(work)).flat() };
}
