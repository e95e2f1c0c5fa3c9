import type { ClusterDescription } from '@moult/cluster-stack/internal';
import {
  dataLossOf,
  errorMessage,
  type Observation,
  type Selection,
  type StateAtRisk,
} from '@moult/rolling-upgrade/internal';
import type { OnlyCopy } from '@moult/service';
import { describeLosses } from '../../rollout/state-at-risk.js';
import { nodesOf } from '../engine/release-of.js';
import { openObservedCluster } from './open-run.js';
import type { ClusterSession } from '../session/cluster-session.js';

/** The data of rebuilt nodes that has no other copy. */
export interface RebuildLosses {
  /** The data that the rebuild would destroy. */
  readonly atRisk: readonly StateAtRisk[];
  /** Sentences about the data that was lost with a deleted or empty volume. */
  readonly alreadyLost: readonly string[];
}

/** The data that only one node has, or why that is unknown. */
type Listing = { readonly copies: readonly OnlyCopy[] } | { readonly whyUnknown: string };

/** Queries the members for the data that only the nodes of a rebuild have. Changes nothing. */
export async function findRebuildLosses(
  session: ClusterSession,
  stack: ClusterDescription,
  { only, seen }: { readonly only: Selection; readonly seen: Observation },
): Promise<RebuildLosses> {
  const { rebuild } = session.release.service;
  const listOnlyCopies = rebuild?.listOnlyCopies?.bind(rebuild);
  const specs = nodesOf(stack);
  const losses = new Map(specs.map((spec) => [spec.name, dataLossOf(spec, specs, seen)]));
  const rebuilt = stack.nodes.filter(
    ({ name }) => only.nodes.includes(name) && (only.rebuild || losses.get(name) !== null),
  );
  if (listOnlyCopies === undefined || rebuilt.length === 0) return { atRisk: [], alreadyLost: [] };

  await using opened = await openObservedCluster(session, stack);
  const responding = seen.service.members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' ? node : [],
  );
  const atRisk: StateAtRisk[] = [];
  const gone: StateAtRisk[] = [];
  for (const node of rebuilt) {
    const connection = { ...opened.reach, nodes: responding.filter((name) => name !== node.name) };
    const listing = await listOnlyCopies({ connection, node }, stack).then(
      (copies): Listing => ({ copies }),
      (error: unknown): Listing => ({ whyUnknown: errorMessage(error) }),
    );
    // Safety rule: a volume that was made from a snapshot is outdated, but may still have the only copy of older data.
    const loss = losses.get(node.name);
    if (loss === null || loss === 'volume-restored') atRisk.push(...describeAtRisk(node.name, listing));
    else gone.push(...describeGone(node.name, listing));
  }
  return { atRisk, alreadyLost: describeLosses(gone) };
}

/** Safety rule: a failed query is no evidence that all data has another copy. */
function describeAtRisk(node: string, listing: Listing): readonly StateAtRisk[] {
  if ('whyUnknown' in listing) {
    const says = `The other members cannot tell whether ${node} has the only copy of any data: ${listing.whyUnknown}. Try again once they can.`;
    return [{ name: node, says, onlyOn: node, isUnlisted: true }];
  }
  return listing.copies.map(({ name, what }) => ({
    name,
    says: `Rebuilding ${node} destroys the only copy of ${what}.`,
    onlyOn: node,
  }));
}

function describeGone(node: string, listing: Listing): readonly StateAtRisk[] {
  if ('whyUnknown' in listing) {
    const says = `The other members cannot tell whether ${node} had the only copy of any data: ${listing.whyUnknown}.`;
    return [{ name: node, says, isUnlisted: true }];
  }
  return listing.copies.map(({ name, what }) => ({
    name,
    says: `${node} has lost the only copy of ${what}.`,
  }));
}

/** Adds a rebuild's losses to an observation, so that a plan is refused for them, or records them. Pure. */
export function addRebuildLosses(seen: Observation, { atRisk, alreadyLost }: RebuildLosses): Observation {
  const { service } = seen;
  return {
    ...seen,
    service: {
      ...service,
      atRisk: [...(service.atRisk ?? []), ...atRisk],
      cautions: [...(service.cautions ?? []), ...alreadyLost],
    },
  };
}
