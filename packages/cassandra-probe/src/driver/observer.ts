import { reasonOf } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import type { AbsenceLimit, ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { memberOf } from '../client/connect.js';
import {
  type AbsenceReader,
  canRebuild,
  createAbsenceCache,
  describeLateReturns,
  judgeAbsence,
} from '../data-repair/absence.js';
import { locateMember, readLedger } from '../data-repair/attend.js';
import { describeUnread, type Records } from '../data-repair/attendant.js';
import { addDataRepairs } from './data-repairs.js';
import type { Ledger } from '../data-repair/ledger.js';
import { describeScheduleFailures } from '../data-repair/owed.js';
import { readGracePeriods } from '../data-repair/tables.js';
import { readDamagedTables } from '../node/digests.js';
import { inspectFiles } from './files.js';
import { limitsOf, observe, type Reading } from './observe.js';
import { Sentinels } from './sentinels.js';

/** Creates the observer for plans and `status`. It also reads the members' disks and logs, which is too slow for the polling of a run. */
export function observer(
  connection: ClusterConnection,
  accepted: readonly string[] = [],
): Pick<ServiceDriver, 'look'> {
  const sentinels = new Sentinels();
  const findAbsence = createAbsenceCache(connection);
  return {
    look: async (nodes) => {
      const reading = await observe(connection, sentinels, nodes);
      if (connection.run === undefined || reading.reports.length === 0) return reading.seen;
      const [inspected, members, records, tables] = await Promise.all([
        inspectFiles(connection, reading.seen),
        Promise.all(reading.seen.members.map((member) => addDamage(connection, member))),
        readRecords(connection, reading),
        readTables(connection, reading),
      ]);
      const cautions = [
        ...describeLateReturns(records.ledgers, tables, connection.now()),
        ...describeScheduleFailures(records.ledgers),
      ];
      const seen = addDataRepairs(
        { ...reading, seen: { ...inspected, members, cautions, absenceLimits: tables } },
        records,
      );
      return addAbsences(connection, { ...reading, seen }, { accepted, findAbsence });
    },
  };
}

/** Safety rule: without the tables, a plan could not be checked against their `gc_grace_seconds`, so a failure of all members rejects. */
function readTables(connection: ClusterConnection, { reports }: Reading): Promise<readonly AbsenceLimit[]> {
  return Promise.any(
    reports.slice(0, 3).map(({ node }) => readGracePeriods(memberOf(connection, node), limitsOf(connection))),
  );
}

async function readRecords(connection: ClusterConnection, { reports }: Reading): Promise<Records> {
  const ledgers = new Map<string, Ledger>();
  const unread = await Promise.all(
    reports.map(async ({ node, settings }) => {
      try {
        ledgers.set(node, await readLedger(connection, node, locateMember(connection, node, settings)));
        return [];
      } catch (error) {
        return describeUnread(node, reasonOf(error));
      }
    }),
  );
  const sorted = [...ledgers].toSorted(([one], [other]) => one.localeCompare(other));
  return { ledgers: new Map(sorted), unread: unread.flat(), unusable: new Map() };
}

/** A node that cannot be inspected shows no damage. */
async function addDamage(connection: ClusterConnection, member: ObservedMember): Promise<ObservedMember> {
  const { node, answer } = member;
  if (answer.kind === 'silent' || connection.adopted !== undefined) return member;
  const tables = await readDamagedTables(connection, node).catch(() => []);
  if (tables.length === 0) return member;
  const damage = {
    kind: 'damaged-data',
    message: `it has a corrupt SSTable of ${tables.join(', ')}`,
  } as const;
  return { ...member, answer: { ...answer, healthy: false, problems: [...(answer.problems ?? []), damage] } };
}

/** Judges the absence of every member that is in the ring, and that its peers report as down. */
async function addAbsences(
  connection: ClusterConnection,
  { seen, reports }: Reading,
  { accepted, findAbsence }: { readonly accepted: readonly string[]; readonly findAbsence: AbsenceReader },
): Promise<ObservedService> {
  const { absenceLimits: tables = [], cautions = [] } = seen;
  const verdicts = await Promise.all(
    seen.members.map(async (member) => {
      const { node, answer } = member;
      const isInRing = reports.some(({ statuses }) => statuses.has(node));
      if (answer.kind === 'answered' || !isInRing || tables.length === 0)
        return { member, atRisk: [], cautions: [] };
      const absence = await findAbsence(node, reports);
      return judgeAbsence(member, {
        absence,
        tables,
        accepted,
        isRebuildable: canRebuild(connection, seen, node),
      });
    }),
  );
  return {
    ...seen,
    members: verdicts.map(({ member }) => member),
    atRisk: verdicts.flatMap(({ atRisk }) => atRisk),
    cautions: [...cautions, ...verdicts.flatMap((verdict) => verdict.cautions)],
  };
}
