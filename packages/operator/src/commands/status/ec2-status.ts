import type { EC2Client } from '@aws-sdk/client-ec2';
import { listInstanceFindings, listVolumeFindings, type StatusFinding } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { CommandHints } from '../../messages/command-hints.js';

/** A node that has an instance. */
interface PlacedNode {
  readonly node: string;
  readonly instance: string;
  readonly volume: string;
}

/**
 * Warns of EC2's failed status checks and scheduled events for the nodes' instances and data volumes. Never rejects, because an older
 * policy does not allow these calls. Omit `hints` if Moult cannot replace the instances.
 */
export async function readEc2Warnings(
  ec2: EC2Client,
  nodes: readonly PlacedNode[],
  hints?: CommandHints,
): Promise<readonly string[]> {
  const read = (kind: 'instance' | 'volume', list: typeof listInstanceFindings): Promise<readonly string[]> =>
    list(
      ec2,
      nodes.map((node) => node[kind]),
    ).then(
      (findings) =>
        nodes.flatMap((node) =>
          findings
            .filter(({ resource }) => resource === node[kind])
            .map((one) => describeFinding(node, one, hints)),
        ),
      (error: unknown) => [`cannot read EC2's status of the ${kind}s: ${errorMessage(error)}`],
    );
  return (
    await Promise.all([read('instance', listInstanceFindings), read('volume', listVolumeFindings)])
  ).flat();
}

function describeFinding(
  { node }: PlacedNode,
  { resource, cause, says }: StatusFinding,
  hints?: CommandHints,
): string {
  const finding = `${node}: EC2 reports that ${resource} ${says}.`;
  if (cause === 'volume' || hints === undefined) return finding;
  return `${finding} To move the node to a new instance: ${hints.other('replace', node).text}`;
}
