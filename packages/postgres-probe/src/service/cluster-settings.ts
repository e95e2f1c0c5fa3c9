import { travelMs } from '@moult/member-probe';
import { type ClusterConnection, type ClusterSettingsSupport, CommandFailed } from '@moult/service';
import { z } from 'zod';
import { databaseAccess, openPatroni } from '../client/member.js';
import { changeSettings, patroniSettings, patroniStatus, restartMember } from '../client/patroni.js';
import { inSession } from '../client/session.js';
import {
  chooseRestart,
  findUnfitSettings,
  listDiffering,
  type MemberValues,
  parseValue,
  type Values,
  wantedSchema,
} from './settings-order.js';

/** The deadline of a restart (ms), which includes a checkpoint. */
const restartMs = 900_000;

/** `needed` has the lowest values with which the member would start, and readmit its current clients. */
const valuesQuery = `select not pg_is_in_recovery() as "isPrimary",
  (select json_object_agg(name, setting) from pg_settings where name ~ '^(max_|wal_|track_)') as "values",
  exists (select from pg_replication_slots where slot_type = 'logical') as "hasLogicalSlots",
  json_build_object(
    'max_connections', (select count(*) from pg_stat_activity where backend_type = 'client backend'),
    'max_prepared_transactions', (select count(*) from pg_prepared_xacts),
    'max_wal_senders', (select count(*) from pg_stat_replication),
    'max_replication_slots', greatest((select count(*) from pg_replication_slots), (select count(*) from pg_replication_origin))) as needed`;

const valuesSchema = z.object({
  isPrimary: z.boolean(),
  values: z.record(z.string(), z.string()),
  hasLogicalSlots: z.boolean(),
  needed: z.record(z.string(), z.number()),
});
const storedSchema = z.object({ postgresql: z.object({ parameters: z.record(z.string(), z.unknown()) }) });

/** The parameters that Patroni reads only from its dynamic configuration. */
export const clusterSettings: ClusterSettingsSupport = {
  validate: (settings) =>
    (wantedSchema.safeParse(settings).error?.issues ?? []).map(({ path, message }) => ({
      key: path.join('.'),
      message,
    })),
  listChanges: async (connection, settings) => {
    const wanted = wantedSchema.parse(settings);
    const { members, stored } = await readValues(connection, wanted);
    return Object.entries(wanted).flatMap(([name, value]) => {
      const old = [...members.map(({ values }) => values[name]), stored[name] ?? value].find(
        (one) => one !== value,
      );
      return old === undefined ? [] : [`${name}: ${old} → ${value}`];
    });
  },
  findStep: async (connection, settings) => {
    const wanted = wantedSchema.parse(settings);
    const { members, stored, store } = await readValues(connection, wanted);
    if (listDiffering(stored, wanted).length > 0)
      return { says: 'storing the settings in Patroni', perform: () => store(wanted) };
    const member = chooseRestart(members, wanted);
    if (member === null) return null;
    const { node, values, isPrimary } = member;
    const perform = async (): Promise<void> => {
      try {
        await restartMember(await openPatroni(connection, node), { deadlineMs: restartMs });
      } catch (cause) {
        // Safety rule: values with which a member does not start are taken back, or no other member could restart either.
        await store(Object.fromEntries(Object.entries(values).filter(([name]) => name in wanted)));
        throw new Error(
          `${node} did not restart, so its previous values are stored again: see journalctl -u postgres there.`,
          { cause },
        );
      }
    };
    return { says: `restarting the ${isPrimary ? 'primary' : 'standby'} ${node}`, node, perform };
  },
};

interface ClusterValues {
  readonly members: readonly MemberValues[];
  /** The values in Patroni's dynamic configuration. */
  readonly stored: Values;
  readonly store: (values: Values) => Promise<void>;
}

async function readValues(connection: ClusterConnection, wanted: Values): Promise<ClusterValues> {
  const deadlineMs = 10_000 + travelMs(connection);
  const members = await Promise.all(
    connection.nodes.map(async (node) => {
      const options = { asked: { member: node, question: 'PostgreSQL, settings' }, deadlineMs };
      const [row] = await inSession(await databaseAccess(connection, node), options, ({ query }) =>
        query(valuesQuery),
      );
      const { pendingRestart = [] } = await patroniStatus(await openPatroni(connection, node), {
        deadlineMs,
      });
      return { ...valuesSchema.parse(row), node, pendingRestart };
    }),
  );
  const unfit = findUnfitSettings(members, wanted);
  if (unfit.length > 0) throw CommandFailed.of('setting-refused', 4, unfit);
  const api = await openPatroni(connection, connection.nodes[0] ?? '');
  const parameters =
    storedSchema.safeParse(await patroniSettings(api, { deadlineMs })).data?.postgresql.parameters ?? {};
  return {
    members,
    stored: Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [name, parseValue(name, value)]),
    ),
    store: async (values) => {
      await changeSettings(api, { postgresql: { parameters: values } }, { deadlineMs });
    },
  };
}
