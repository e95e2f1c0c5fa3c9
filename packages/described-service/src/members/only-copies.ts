import type { ClusterLayout, OnlyCopy, RebuildContext } from '@moult/service';
import { z } from 'zod';
import type { Description } from '../format/description.js';
import { evaluateList } from '../format/expression.js';
import { NodeFinder } from './addresses.js';
import { FurtherCalls } from './collect.js';
import { findRecipients, queryLimits } from './query.js';

const itemSchema = z.union([
  z.string().transform((name) => ({ name, detail: undefined })),
  z.object({ name: z.string(), detail: z.string().optional() }),
]);

/** Queries the other members for the data that only one node has. Rejects if they cannot tell. */
export async function listOnlyCopies(
  description: Description,
  { connection, node }: RebuildContext,
  { nodes }: Pick<ClusterLayout, 'nodes'>,
): Promise<readonly OnlyCopy[]> {
  const { onlyCopies, safeToStop } = description;
  if (onlyCopies === undefined) {
    // Safety rule: data that is unavailable while a node is stopped may have no other copy.
    if (safeToStop?.downtime === undefined) return [];
    throw new Error('the description has safeToStop.downtime, but no onlyCopies');
  }
  const context = { description, connection, nodes: new NodeFinder(connection) };
  const values = {
    rejoiningAddress: node.serviceAddress,
    rejoiningId: String(nodes.findIndex(({ name }) => name === node.name) + 1),
  };
  const respondents = await findRecipients(context, onlyCopies.list, connection.nodes);
  const calls = new FurtherCalls(respondents, { ...queryLimits(context), values });
  const answer = await calls.askAny('onlyCopies.list', onlyCopies.list);
  const { data: items } = z.array(itemSchema).safeParse(evaluateList({ answer }, onlyCopies.items));
  if (items === undefined) throw new Error('onlyCopies.items gives neither names nor maps with a name');
  return items.map(({ name, detail }) => ({
    name,
    what: `the ${onlyCopies.name} ${name}${detail === undefined ? '' : ` (${detail})`}`,
  }));
}
