import { terminalLine } from '@moult/image-builder/internal';
import type { DataFinding, DataHealth } from '@moult/rolling-upgrade/internal';

/** The field of `status --json` about the data. It is absent if the service reports none. */
export interface DataStatus {
  readonly data?: DataHealth;
}

const labels = { unavailable: 'unavailable', unknown: 'warning', warning: 'warning' } as const;

/** Formats the totals and the findings. They may quote the names that users gave their data. Pure. */
export function formatData({ data }: DataStatus): readonly string[] {
  const { summary, findings = [] } = data ?? {};
  const formatFinding = ({ severity, node, message }: DataFinding): string =>
    `${labels[severity]}: ${node === undefined ? '' : `${node}: `}${message}`;
  return [...(summary === undefined ? [] : [`data: ${summary}`]), ...findings.map(formatFinding)].map(
    (line) => terminalLine(line),
  );
}

/** Why a cluster is not healthy although its members may be. Undefined if its data is known to be available, or is not reported. Pure. */
export function describeDataDoubt({ data }: DataStatus): string | undefined {
  const severities = new Set(data?.findings.map(({ severity }) => severity));
  if (severities.has('unavailable')) return 'some data is unavailable';
  return severities.has('unknown') ? 'the state of the data is unknown' : undefined;
}
