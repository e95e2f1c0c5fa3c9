import { type ClusterConnection, poll } from '@moult/service';
import { openPatroni } from '../client/member.js';
import { changeSettings, reloadMember, restartMember } from '../client/patroni.js';
import { ensureStopHook } from '../slots/stop-hook.js';
import {
  type ClusterValues,
  listStoredParameters,
  type MemberValues,
  readSettings,
  settingsDeadlineMs,
} from './read-settings.js';
import { listDiffering } from './restart-order.js';
import { isControlled, type Values, type WantedSettings } from './wanted-settings.js';

/** The deadline of a restart (ms), which includes a checkpoint. */
const restartMs = 900_000;

/** How long the members may take to reload (ms). It spans many of Patroni's loops. */
const reloadMs = 120_000;

/** The wanted parameters that a member has neither applied nor noted for its next restart. Pure. */
export function listUnloaded({ values, pendingRestart }: MemberValues, wanted: Values): readonly string[] {
  return listDiffering(values, wanted).filter(
    (name) => !isControlled(name) && !pendingRestart.includes(name),
  );
}

/**
 * Stores the settings in Patroni, and waits until every member has loaded them. Safety rule: a value that a member rejects is taken back, as
 * that of an extension, which only the running server can check.
 */
export async function storeSettings(
  connection: ClusterConnection,
  before: ClusterValues,
  { parameters, timeouts }: WantedSettings,
): Promise<void> {
  const seconds = Object.entries(timeouts).map(([name, value]) => [name, Number(value)] as const);
  await storeParameters(connection, before, parameters, Object.fromEntries(seconds));
  const rejected = await poll<readonly string[]>(
    async () => {
      const { members, config } = await readSettings(connection, parameters);
      const late = members.filter((member) => listUnloaded(member, parameters).length > 0);
      const invalid = late.flatMap((member) => listRejected(member, parameters));
      const isStored =
        seconds.every(([name, value]) => config[name] === value) &&
        listDiffering(listStoredParameters(config), parameters).length === 0;
      if (invalid.length > 0 || (isStored && late.length === 0)) return { kind: 'done', value: invalid };
      // Patroni does not write a value that differs from the current one only in notation, unless it is told to reload.
      for (const { node } of late) await reloadMember(await openPatroni(connection, node), {});
      const causes = late.map(
        (member) => `${member.node} has not applied ${listUnloaded(member, parameters).join(', ')}`,
      );
      return { kind: 'not-yet', because: causes.join('; ') || 'Patroni has not loaded them' };
    },
    { what: 'the members to reload', everyMs: 2_000, deadlineMs: reloadMs },
  );
  if (rejected.length === 0) return;
  const names = [...new Set(rejected)];
  await storeParameters(
    connection,
    before,
    Object.fromEntries(names.map((name) => [name, before.primary.values[name] ?? null])),
  );
  throw new Error(
    `PostgreSQL rejects the value of ${names.join(', ')}, so the previous one is stored again: see journalctl -u postgres.`,
  );
}

function listRejected(member: MemberValues, wanted: Values): readonly string[] {
  return listUnloaded(member, wanted).filter((name) => {
    const { context, unapplied } = member.parameters[name] ?? {};
    return context !== 'postmaster' && unapplied === wanted[name];
  });
}

/** Restarts a member. Safety rule: values with which it does not start are taken back, or no other member could restart either. */
export async function restartWithSettings(
  connection: ClusterConnection,
  before: ClusterValues,
  { node, values }: MemberValues,
): Promise<void> {
  await ensureStopHook(connection, node);
  try {
    await restartMember(await openPatroni(connection, node), { deadlineMs: restartMs });
  } catch (cause) {
    await storeParameters(connection, before, values);
    throw new Error(
      `${node} did not restart, so its previous values are stored again: see journalctl -u postgres there.`,
      { cause },
    );
  }
}

/** Patches the dynamic configuration. It removes a parameter that was stored in another letter case, which Patroni might prefer. */
async function storeParameters(
  connection: ClusterConnection,
  { primary, config }: Pick<ClusterValues, 'config' | 'primary'>,
  values: Readonly<Record<string, string | null>>,
  timeouts: Readonly<Record<string, number>> = {},
): Promise<void> {
  const twins = Object.keys(listStoredParameters(config)).filter((name) =>
    Object.hasOwn(values, name.toLowerCase()),
  );
  const parameters = { ...Object.fromEntries(twins.map((name) => [name, null])), ...values };
  const options = { deadlineMs: settingsDeadlineMs(connection) };
  await changeSettings(
    await openPatroni(connection, primary.node),
    { ...timeouts, postgresql: { parameters } },
    options,
  );
}
