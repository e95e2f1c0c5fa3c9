import { type ClusterConnection, poll } from '@moult/service';
import { openPatroni } from '../client/member.js';
import { changeSettings, readPatroniMembers } from '../client/patroni.js';
import { readDeclaredSlots } from '../slots/declared.js';
import { runInNewSession, readSettings, settingsDeadlineMs } from './read-settings.js';
import type { NamedSlot } from './slot-changes.js';

/** How long Patroni may take (ms). It creates a slot only between long transactions, and each standby restarts for its copy. */
const slotsMs = 600_000;

/** Declares slots as permanent, and waits until every standby that may lead has its copies. */
export async function declareSlots(
  connection: ClusterConnection,
  primary: string,
  slots: readonly NamedSlot[],
): Promise<void> {
  const [api, deadlineMs] = [await openPatroni(connection, primary), settingsDeadlineMs(connection)];
  const entries = slots.map(
    ({ name, database, plugin }) => [name, { type: 'logical', database, plugin }] as const,
  );
  await changeSettings(api, { slots: Object.fromEntries(entries) }, { deadlineMs });
  await poll(
    async () => {
      const barred = (await readPatroniMembers(api, { deadlineMs })).filter(({ mayLead }) => !mayLead);
      const lacking = (await readSettings(connection, {})).members
        .filter(({ node }) => !barred.some(({ name }) => name === node))
        .filter((member) => !slots.every(({ name }) => member.slots.some((one) => one.name === name)));
      return lacking.length === 0
        ? { kind: 'done', value: null }
        : {
            kind: 'not-yet',
            because: `they are missing on ${lacking.map(({ node }) => node).join(', ')}; see journalctl -u postgres there`,
          };
    },
    { what: 'Patroni to create and copy the logical slots', everyMs: 1_000, deadlineMs: slotsMs },
  );
}

/** Removes the declarations of slots, disconnects their consumers, and drops them. Patroni drops the copies. */
export async function dropSlots(
  connection: ClusterConnection,
  primary: string,
  names: readonly string[],
): Promise<void> {
  const change = { slots: Object.fromEntries(names.map((name) => [name, null])) };
  await changeSettings(await openPatroni(connection, primary), change, {
    deadlineMs: settingsDeadlineMs(connection),
  });
  const selected = "from pg_replication_slots where slot_type = 'logical' and slot_name = any($1)";
  await poll(
    async () => {
      const { config, primary: current } = await readSettings(connection, {});
      // Patroni would create a slot again while it has the old configuration.
      if (names.some((name) => readDeclaredSlots(config).has(name)))
        return { kind: 'not-yet', because: 'Patroni still declares them' };
      if (!current.slots.some(({ name }) => names.includes(name))) return { kind: 'done', value: null };
      await runInNewSession(connection, current.node, async ({ query }) => {
        await query(`select pg_terminate_backend(active_pid, 2000) ${selected}`, [names]);
        await query(`select pg_drop_replication_slot(slot_name) ${selected}`, [names]);
      });
      return { kind: 'not-yet', because: 'they still exist' };
    },
    { what: 'the logical slots to be dropped', everyMs: 1_000, deadlineMs: slotsMs },
  );
}
