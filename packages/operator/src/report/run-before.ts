import { type ImageFacts, parseReport, type RunReport, type TerraformChange } from '@moult/report';
import type { NodesSeen } from './nodes-seen.js';
import { reportText } from './report-text.js';

/** What is known of the time before a run, for its report. */
export interface RunBefore {
  readonly release: string | null;
  readonly image: ImageFacts | null;
  /** Null: nobody looked. */
  readonly nodes: NodesSeen | null;
  /** The changes that earlier commands of this run applied; null if they were not recorded. */
  readonly terraform: readonly TerraformChange[] | null;
}

/** What an earlier part of the same run has written down; null when there is no such report, or none that can be read. */
export async function writtenBefore(file: string): Promise<RunBefore | null> {
  const parsed = parseReport(await reportText(file).catch(() => ''));
  return parsed.kind === 'report' ? beforeIn(parsed.report) : null;
}

/** What a report says of the time before its run. Pure. */
export function beforeIn({ changed, nodes }: RunReport): RunBefore {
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
  return { release: release.from, image: image.from, nodes: new Map(rows), terraform };
}
