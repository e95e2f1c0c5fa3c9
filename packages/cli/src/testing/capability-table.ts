import type { ServiceDefinition } from '@moult/service';
import { listServices } from '../command-line/services.js';
import { markdownTable } from './markdown-table.js';

/** A feature, its guide, and the part of a definition that provides it. */
type Feature = readonly [title: string, guide: string, select: (service: ServiceDefinition) => unknown];

const features: readonly Feature[] = [
  ['adopt and upgrade', 'adopt-a-cluster.md', (one) => one.adoption],
  ['create and upgrade', 'own-cluster.md', (one) => one.provisioning],
  [
    'rehearse',
    'rehearse-a-change.md',
    (one) => one.workload !== undefined || one.scriptedWorkload !== undefined,
  ],
  ['finalize', 'upgrade-production.md#finalize-an-upgrade', (one) => one.finalization],
  ['report overrides', '../reference/service-settings.md#overrides', (one) => one.overrides],
  ['rebuild a member', 'replace-a-failed-machine.md#lost-data', (one) => one.rebuild],
  ['resize', 'resize-a-cluster.md', (one) => one.resize],
  ['back up and restore', 'restore.md', (one) => one.backup],
  ['point-in-time recovery', 'point-in-time-recovery.md', (one) => one.backup?.archive],
  ['rotate certificates', 'renew-certificates.md', (one) => one.rotations],
  ['issue credentials', 'connect-applications.md', (one) => one.access],
  ['connect', 'connect-from-your-shell.md', (one) => one.client],
];

/** The table of what each built-in service supports. Services with the same features share a column. */
export async function capabilityTable(): Promise<string> {
  const columns = new Map<string, { readonly names: string[]; readonly cells: readonly string[] }>();
  // This folder has no descriptions of its own.
  for (const entry of listServices(import.meta.dirname)) {
    const service = await entry.load();
    const cells = features.map(([, , select]) => Boolean(select(service))).map((has) => (has ? 'yes' : 'no'));
    const column = columns.get(cells.join()) ?? { names: [], cells };
    column.names.push(`\`${entry.name}\``);
    columns.set(cells.join(), column);
  }
  const groups = [...columns.values()];
  return markdownTable(
    ['feature', ...groups.map(({ names }) => names.join(', '))],
    features.map(([title, guide], at) => [
      `[${title}](${guide.startsWith('../') ? guide : `../guides/${guide}`})`,
      ...groups.map(({ cells }) => cells[at] ?? ''),
    ]),
  );
}
