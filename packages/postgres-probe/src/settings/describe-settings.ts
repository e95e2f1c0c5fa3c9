import type { ClusterSettingsSupport } from '@moult/service';
import { type ClusterValues, listStoredParameters } from './read-settings.js';
import { listDiffering } from './restart-order.js';
import { compareSlots, findDroppedSlots, findUnnamedSlots, type SlotChanges } from './slot-changes.js';
import { readTimeouts } from './unfit-settings.js';
import type { WantedSettings } from './wanted-settings.js';

type SettingsPlan = Awaited<ReturnType<NonNullable<ClusterSettingsSupport['plan']>>>;

/** The names of the wanted settings for which Patroni has not stored the wanted value. Pure. */
export function listChangedValues(
  { config }: ClusterValues,
  { parameters, timeouts }: WantedSettings,
): readonly string[] {
  return [
    ...listDiffering(listStoredParameters(config), parameters),
    ...listDiffering(readTimeouts({ config }), timeouts),
  ];
}

/** Describes what applying the settings would change, disrupt and lose. Pure. */
export function describeSettings(cluster: ClusterValues, wanted: WantedSettings): SettingsPlan {
  const { members } = cluster;
  const slots = compareSlots(cluster, wanted.slots);
  const restarting = Object.keys(wanted.parameters).filter((name) =>
    members.some(
      ({ values, parameters }) =>
        values[name] !== wanted.parameters[name] && parameters[name]?.context === 'postmaster',
    ),
  );
  const isDeclaring = slots.kept.length + slots.created.length > 0;
  // Patroni drops every slot that it does not know whenever it starts PostgreSQL, or creates or drops a slot.
  const losesUnnamed = restarting.length > 0 || isDeclaring || slots.dropped.length > 0;
  return {
    changes: [...describeValues(cluster, wanted), ...describeSlots(slots)],
    cautions: [
      ...(restarting.length > 0
        ? [
            `Changing ${restarting.join(', ')} restarts the members in turn, which pauses writes. Checks apply as in an upgrade.`,
          ]
        : []),
      ...(isDeclaring
        ? [
            'Declaring a logical slot restarts all standbys at once, which pauses writes. Checks apply as in an upgrade.',
          ]
        : []),
      ...slots.postponed.map(
        ({ name, database }) =>
          `The logical slot ${name} is not created, because the database ${database} does not exist. Create it, and apply again.`,
      ),
    ],
    atRisk: [
      ...findDroppedSlots(cluster, slots),
      ...(losesUnnamed ? findUnnamedSlots(cluster, wanted.slots) : []),
    ],
  };
}

function describeValues(cluster: ClusterValues, { parameters, timeouts }: WantedSettings): readonly string[] {
  const stored = listStoredParameters(cluster.config);
  const current = readTimeouts(cluster);
  return [
    ...Object.entries(parameters).flatMap(([name, value]) => {
      const running = cluster.members.map(({ values }) => values[name] ?? 'not set');
      // A parameter that every member has by default changes nothing.
      const old = [...running, stored[name] ?? value].find((one) => one !== value);
      return old === undefined ? [] : [`${name}: ${old} → ${value}`];
    }),
    ...listDiffering(current, timeouts).map(
      (name) => `${name}: ${String(current[name])} → ${String(timeouts[name])}`,
    ),
  ];
}

function describeSlots({ kept, created, dropped }: SlotChanges): readonly string[] {
  return [
    ...kept.map(({ name }) => `logicalSlots.${name}: the existing slot is kept from now on`),
    ...created.map(
      ({ name, database, plugin }) => `logicalSlots.${name}: created in ${database}, with ${plugin}`,
    ),
    ...dropped.map((name) => `logicalSlots.${name}: dropped`),
  ];
}
