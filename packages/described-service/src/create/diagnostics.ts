import type { UnitDiagnostics } from '@moult/service';

/** The lines with which the image's own scripts report a failure. */
const ownLine = /^(create\.[a-z.]+ failed|prepare-node: )/;

/** How to read the log of a described service. Its own errors are quoted, but never classified. */
export function buildDiagnostics(unit: string): UnitDiagnostics {
  return {
    unit,
    error: new RegExp(`${ownLine.source}|\\b(error|fatal|panic|ERR|FTL)\\b|Exception\\b`, 'i'),
    quote: (line) => (ownLine.test(line) ? line : `create.start: ${line}`),
    signatures: [
      {
        pattern: /^prepare-node: the data directory of \S+ is empty/,
        kind: 'damaged-data',
        message: 'it has lost its data',
      },
    ],
  };
}
