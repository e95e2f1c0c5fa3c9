import type { ImageFacts, RunReport, TerraformChange, TestWrites } from '@moult/report/internal';
import type { ObservedNodes } from './observed-nodes.js';
import { loadReport } from './load-report.js';

/** The state before a run, for its report. */
export interface RunBefore {
  readonly release: string | null;
  readonly image: ImageFacts | null;
  /** Null if the nodes were not observed. */
  readonly nodes: ObservedNodes | null;
  /** The changes that earlier commands of this run applied; null if they were not recorded. */
  readonly terraform: readonly TerraformChange[] | null;
  /** The image that each node ran. */
  readonly images: ReadonlyMap<string, string | null>;
  /** The test writes of this run's earlier commands. */
  readonly testWrites: readonly TestWrites[];
}

/** Reads the initial state from the report of an earlier part of the run; null if that report is missing or unreadable. */
export async function readEarlierInitialState(file: string): Promise<RunBefore | null> {
  const parsed = await loadReport(file).catch(() => null);
  return parsed?.kind === 'report' ? beforeIn(parsed.report) : null;
}

/** Extracts the state before the run from a report. Pure. */
export function beforeIn({ changed, nodes, observed }: RunReport): RunBefore {
  const { release, terraform, image } = changed;
  const rows = nodes.map(({ node, instance, volume, address, nodeId, version }) => {
    const seen = {
      instance: instance.before,
      volume: volume.before,
      address: address.before,
      nodeId: nodeId.before,
      version: version.before,
    };
    return [node, seen] as const;
  });
  const images = new Map(observed?.images.map(({ node, before }) => [node, before]));
  const testWrites = observed?.testWrites ?? [];
  return { release: release.from, image: image.from, nodes: new Map(rows), terraform, images, testWrites };
}
