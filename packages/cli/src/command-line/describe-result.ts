import { type BackupManifest, parameterFolders } from '@moult/aws/internal';
import {
  type BackupList,
  columnLines,
  type CommandHints,
  type Finding,
  findingLine,
  nameSetting,
  type Outputs,
  parametersOf,
} from '@moult/operator/internal';
import type { Outcome } from '@moult/operator/internal/output';
import type { AccessGrant } from '@moult/service';

/** The text of a command's result, for the command line and for `io.onMessage`. It is empty for most commands. Pure. */
export function describeResult(command: string, result: unknown, hints: CommandHints): Outcome {
  if (command === 'preflight') return describeFindings(result as readonly Finding[]);
  if (command === 'outputs') return { lines: outputLines(result as Outputs, hints) };
  if (command === 'access' && Array.isArray(result)) return { lines: grantLines(result as AccessGrant[]) };
  if (command === 'backup' && isBackupList(result)) return { lines: backupLines(result, hints) };
  return { lines: [] };
}

/** Whether the result of `backup` is that of `backup list`. Pure. */
export function isBackupList(result: unknown): result is BackupList {
  return result instanceof Object && 'backups' in result;
}

function describeFindings(findings: readonly Finding[]): Outcome {
  const isRefused = findings.some(({ state }) => state === 'refused');
  return { lines: findings.map(findingLine), reasons: isRefused ? ['account-not-ready'] : [] };
}

function outputLines(found: Outputs, hints: CommandHints): readonly string[] {
  const { environment, cluster, region, addresses, clients } = found;
  const parameters = parametersOf(found);
  const ports = (clients?.ports ?? []).map(({ port, protocol }) => `${protocol} ${String(port)}`);
  const rows = [
    ...Object.entries(addresses).map(([node, address]) => [node, address]),
    ...Object.entries(parameters)
      .filter(([name]) => name !== 'addresses' && name !== 'authority')
      .map(([name, value]) => [name, name === 'connection-string' ? value : value.replaceAll(',', ' ')]),
  ];
  return [
    `${environment}/${cluster} in ${region}`,
    ...columnLines(rows),
    ports.length === 0
      ? `No port is open to clients: ${nameSetting('clients', hints)} opens them.`
      : `open to clients: ${ports.join(', ')}`,
    `other stacks read ${Object.keys(parameters).join(', ')} in SSM below /moult/${environment}/${parameterFolders(cluster).outputs}/`,
  ];
}

function grantLines(grants: readonly AccessGrant[]): readonly string[] {
  if (grants.length === 0) return ['no credentials have been issued to applications'];
  const rows = grants.map(({ name, may, ends }) => [name, ends?.slice(0, 10) ?? '-', may]);
  return columnLines([['application', 'expires', 'permissions'], ...rows]);
}

function backupLines(list: BackupList, hints: CommandHints): readonly string[] {
  const own = list.backups.filter(({ copy }) => copy !== true);
  const copies = list.backups.filter(({ copy }) => copy === true);
  const lines = [
    ...(own.length === 0 ? [`${list.label} has no backup`] : backupTable('backup (UTC)', own)),
    ...backupTable('copy of a run (UTC)', copies),
  ];
  if (list.unrestorable.length === 0) return lines;
  const elsewhere = hints.within('OTHER').other('restore', `ID --from ${list.environment}`);
  return [
    ...lines,
    `warning: these cannot be restored to this cluster: ${list.unrestorable.join(', ')}`,
    `To use one, define another environment as this one was at the time: ${elsewhere.text}`,
  ];
}

function backupTable(title: string, backups: readonly BackupManifest[]): readonly string[] {
  const rows = backups.map(({ id, serviceVersion, imageId, data, volumes, expires }) => [
    id,
    serviceVersion,
    imageId,
    data.kind === 'snapshot'
      ? `${(data.bytes / 1024 ** 2).toFixed(1)} MiB`
      : `${volumes === undefined ? data.snapshot : `${String(Object.keys(volumes).length)} snapshots`} (${String(data.sizeGiB)} GiB)`,
    expires.slice(0, 10),
  ]);
  return rows.length === 0 ? [] : columnLines([[title, 'version', 'image', 'data', 'expires'], ...rows]);
}
