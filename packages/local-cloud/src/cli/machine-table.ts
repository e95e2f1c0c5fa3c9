import type { MachineSummary } from '../machine-list.js';
import { terminalLine } from './terminal-line.js';

const headings = ['INSTANCE', 'NAME', 'STATE', 'TYPE', 'ZONE', 'PRIVATE', 'PUBLIC', 'VOLUMES'];

/** Formats the instances as a table, or as one line if there are none. */
export function machineTable(machines: readonly MachineSummary[]): string {
  if (machines.length === 0) return 'No machines.\n';
  const rows = machines.map((machine) => [
    machine.instanceId,
    machine.name,
    machine.state,
    machine.instanceType,
    machine.zone,
    machine.privateIps.join(','),
    machine.publicIp ?? '-',
    machine.volumes.join(',') || '-',
  ]);
  return columns([headings, ...rows]);
}

/** Pads rows to the widest cell of each column. Cells are sanitized, so that user-supplied names cannot break the layout. */
export function columns(given: readonly (readonly string[])[]): string {
  const rows = given.map((row) => row.map(terminalLine));
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows
    .map(
      (row) =>
        `${row
          .map((cell, column) => cell.padEnd(widths[column] ?? 0))
          .join('  ')
          .trimEnd()}\n`,
    )
    .join('');
}
