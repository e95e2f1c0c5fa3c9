import {
  type ClusterConnection,
  type ClusterSettingsSupport,
  CommandFailed,
  type ConfiguredSettings,
} from '@moult/service';
import { pluginsParameter } from '../slots/output-plugins.js';
import { listUnloaded, restartWithSettings, storeSettings } from './change-parameters.js';
import { declareSlots, dropSlots } from './change-slots.js';
import { describeSettings, listChangedValues } from './describe-settings.js';
import { implyPlugins } from './implied-plugins.js';
import { type ClusterValues, type ParameterState, readSettings } from './read-settings.js';
import { chooseRestart } from './restart-order.js';
import { compareSlots, findDroppedSlots, findUnnamedSlots, type NamedSlot } from './slot-changes.js';
import { tryParameters, tryPlugin } from './try-settings.js';
import { findUnfitSettings } from './unfit-settings.js';
import { findSettingProblems, isControlled, parseSettings, type WantedSettings } from './wanted-settings.js';

type Step = Awaited<ReturnType<ClusterSettingsSupport['findStep']>>;

/** The settings in Patroni's dynamic configuration: PostgreSQL's parameters, Patroni's timeouts, and the permanent logical slots. */
export const clusterSettings: ClusterSettingsSupport = {
  validate: findSettingProblems,
  plan,
  listChanges: async (connection, settings) => (await plan(connection, settings)).changes,
  findStep: async (connection, settings) => {
    const { cluster, wanted } = await readChecked(connection, settings, ['ALTER SYSTEM', 'the image']);
    return chooseStep(connection, cluster, wanted);
  },
};

async function plan(
  connection: ClusterConnection,
  settings: ConfiguredSettings,
): Promise<ReturnType<typeof describeSettings>> {
  const { cluster, wanted } = await readChecked(connection, settings, ['ALTER SYSTEM']);
  return describeSettings(cluster, wanted);
}

/** @throws {CommandFailed} (4) if the members cannot take the settings. */
async function readChecked(
  connection: ClusterConnection,
  settings: ConfiguredSettings,
  overrides: readonly ParameterState['overriddenBy'][],
): Promise<{ readonly cluster: ClusterValues; readonly wanted: WantedSettings }> {
  const given = parseSettings(settings);
  const cluster = await readSettings(connection, { [pluginsParameter]: '', ...given.parameters });
  const wanted = implyPlugins(cluster, given);
  const unfit = findUnfitSettings(cluster, wanted, overrides);
  const refusals = unfit.length > 0 ? unfit : await tryOnPrimary(connection, cluster, wanted);
  if (refusals.length > 0) throw CommandFailed.of('setting-refused', 4, refusals);
  return { cluster, wanted };
}

/** Tries the values and the plugins that Patroni has not stored yet. Returns a sentence for each that fails. */
async function tryOnPrimary(
  connection: ClusterConnection,
  cluster: ClusterValues,
  wanted: WantedSettings,
): Promise<readonly string[]> {
  const { primary } = cluster;
  const unstored = listChangedValues(cluster, wanted).filter((name) => !isControlled(name));
  const untried = Object.fromEntries(
    Object.entries(wanted.parameters).filter(([name]) => unstored.includes(name)),
  );
  const refusals = await Promise.all([
    tryParameters(connection, primary, untried),
    ...compareSlots(cluster, wanted.slots).created.map((slot) => tryPlugin(connection, primary.node, slot)),
  ]);
  return refusals.flat();
}

/** Safety rule: existing slots are declared before any restart, which would drop them. New ones come last, because they may need the restarts. */
function chooseStep(connection: ClusterConnection, cluster: ClusterValues, wanted: WantedSettings): Step {
  const { primary, members } = cluster;
  const slots = compareSlots(cluster, wanted.slots);
  const atRisk = findUnnamedSlots(cluster, wanted.slots);
  const declare = (all: readonly NamedSlot[]): Step => ({
    says: `declaring the logical slots ${all.map(({ name }) => name).join(', ')}, which restarts the standbys`,
    // Commits on the primary wait for those restarts.
    node: primary.node,
    atRisk,
    perform: () => declareSlots(connection, primary.node, all),
  });
  if (slots.kept.length > 0) return declare(slots.kept);
  if (slots.dropped.length > 0)
    return {
      says: `dropping the logical slots ${slots.dropped.join(', ')}`,
      atRisk: [...findDroppedSlots(cluster, slots), ...atRisk],
      perform: () => dropSlots(connection, primary.node, slots.dropped),
    };
  if (
    listChangedValues(cluster, wanted).length > 0 ||
    members.some((one) => listUnloaded(one, wanted.parameters).length > 0)
  )
    return {
      says: 'storing the settings in Patroni, and reloading',
      perform: () => storeSettings(connection, cluster, wanted),
    };
  const member = chooseRestart(members, wanted.parameters);
  if (member === null) return slots.created.length > 0 ? declare(slots.created) : null;
  return {
    says: `restarting the ${member.isPrimary ? 'primary' : 'standby'} ${member.node}`,
    node: member.node,
    atRisk,
    perform: () => restartWithSettings(connection, cluster, member),
  };
}
