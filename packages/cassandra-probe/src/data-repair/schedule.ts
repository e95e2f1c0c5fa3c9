import { runOnNode } from '@moult/member-probe/internal';
import type { ClusterConnection, ClusterSettingsSupport, ConfiguredSettings } from '@moult/service';
import { volumePath } from '../node/scripts.js';
import { attendNode } from './attend.js';
import { scheduleMarker } from './install.js';

const key = 'scheduled_data_repair';

const marker = `${volumePath}/${scheduleMarker}`;

const requireVolume = `mountpoint -q ${volumePath} || { echo 'the data volume is not mounted' >&2; exit 1; }`;

/** Switches the schedule of these nodes on or off. */
export async function setSchedule(
  connection: ClusterConnection,
  nodes: readonly string[],
  isOn: boolean,
): Promise<void> {
  const script = `${requireVolume}\n${isOn ? 'touch' : 'rm -f'} ${marker}\nsync ${volumePath}`;
  await Promise.all(nodes.map((node) => runOnNode(connection, node, script)));
}

async function listDifferingNodes(
  connection: ClusterConnection,
  settings: ConfiguredSettings,
): Promise<readonly string[]> {
  if (settings[key] === undefined) return [];
  const script = `${requireVolume}\nif [ -e ${marker} ]; then echo true; else echo false; fi`;
  const found = await Promise.all(connection.nodes.map((node) => runOnNode(connection, node, script)));
  return connection.nodes.filter((_, at) => found[at] !== JSON.stringify(settings[key]));
}

async function listChanges(
  connection: ClusterConnection,
  settings: ConfiguredSettings,
): Promise<readonly string[]> {
  const isOn = settings[key] === true;
  const nodes = await listDifferingNodes(connection, settings);
  return nodes.length === 0 ? [] : [`${key}: ${String(!isOn)} → ${String(isOn)}`];
}

/** The one setting that changes without a new image: whether the nodes repair their data regularly. No member restarts for it. */
export const clusterSettings: ClusterSettingsSupport = {
  validate: (settings) =>
    Object.entries(settings).flatMap(([name, value]) => {
      if (name !== key)
        return {
          key: name,
          message: `is unknown: Cassandra has only ${key}, and its own keys belong in service.settings`,
        };
      return typeof value === 'boolean' ? [] : { key, message: 'must be true or false' };
    }),
  listChanges,
  plan: async (connection, settings) => ({
    changes: await listChanges(connection, settings),
    cautions: [],
    atRisk: [],
  }),
  findStep: async (connection, settings) => {
    const isOn = settings[key] === true;
    const nodes = await listDifferingNodes(connection, settings);
    if (nodes.length === 0) return null;
    return {
      says: `switching scheduled data repairs ${isOn ? 'on' : 'off'}`,
      perform: async () => {
        // A node that no run has visited yet lacks the timer.
        if (isOn) await Promise.all(nodes.map((node) => attendNode(connection, node, { wasServing: true })));
        await setSchedule(connection, nodes, isOn);
      },
    };
  },
};
