import type { EC2Client } from '@aws-sdk/client-ec2';
import { listInstanceFindings, listVolumeFindings, type Ec2Finding } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { CommandHints } from '../../messages/command-hints.js';
import type { StatusFinding } from '../results.js';

/** A node that has an instance. */
interface PlacedNode {
  readonly node: string;
  readonly instance: string;
  readonly volume: string;
}

/**
 * Reads EC2's failed status checks and scheduled events for the nodes' instances and data volumes. Never rejects. A denied call is
 * no finding, because an older policy does not allow these calls. Omit `hints` if Moult cannot replace the instances.
 */
export async function readEc2Status(
  ec2: EC2Client,
  nodes: readonly PlacedNode[],
  hints?: CommandHints,
): Promise<{ readonly warnings: readonly string[]; readonly findings: readonly StatusFinding[] }> {
  const failures: string[] = [];
  const unread: StatusFinding[] = [];
  const read = async (kind: 'instance' | 'volume', list: typeof listInstanceFindings) => {
    const ids = nodes.map((node) => node[kind]);
    const reports = await list(ec2, ids).catch((error: unknown) => {
      const message = `cannot read EC2's status of the ${kind}s: ${errorMessage(error)}`;
      failures.push(message);
      if (!(error instanceof Error && error.name === 'UnauthorizedOperation'))
        unread.push({ kind: 'ec2-status-unreadable', severity: 'unknown', subject: kind, message });
      return [];
    });
    return nodes.flatMap((node) =>
      reports.filter(({ resource }) => resource === node[kind]).map((one) => toFinding(node, one, hints)),
    );
  };
  const findings = (
    await Promise.all([read('instance', listInstanceFindings), read('volume', listVolumeFindings)])
  ).flat();
  return {
    findings: [...findings, ...unread],
    warnings: [...findings.map(({ message }) => message), ...failures.toSorted()],
  };
}

function toFinding(
  { node }: PlacedNode,
  { resource, cause, says }: Ec2Finding,
  hints?: CommandHints,
): StatusFinding {
  const advice =
    cause === 'volume' || hints === undefined
      ? ''
      : ` To move the node to a new instance: ${hints.other('replace', node).text}`;
  const message = `${node}: EC2 reports that ${resource} ${says}.${advice}`;
  return { kind: 'ec2-status', severity: 'warning', subject: node, message };
}
