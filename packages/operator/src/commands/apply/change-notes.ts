import type { ServiceImages } from '@moult/image-builder';
import type { ServiceDefinition } from '@moult/service';
import { differences } from '../../definition/differences.js';
import type { ResolvedCluster } from '../../definition/resolved.js';
import { versionStep } from '../../rollout/version-step.js';
import { findRefusedRecipeEdits } from '../../definition/recipe-rules.js';

/** The steps of a change that `rollback` cannot undo, a sentence each. Pure. */
export function irreversibleSteps(
  from: ResolvedCluster,
  to: ResolvedCluster,
  service: Pick<ServiceDefinition, 'name' | 'rules'>,
): readonly string[] {
  const grows = to.volume.sizeGiB > from.volume.sizeGiB;
  return [
    ...versionStep(from.service.version, to.service.version, service),
    ...(grows
      ? [`The data volumes grow to ${String(to.volume.sizeGiB)} GiB, which cannot be rolled back.`]
      : []),
  ];
}

/**
 * Lists the definition edits that cannot be applied to an existing cluster and that Terraform would not notice, a sentence each. `kept` is
 * the service if the cluster has data volumes but no instances. Pure.
 */
export function refusedEdits(
  from: ResolvedCluster,
  to: ResolvedCluster,
  kept: Pick<ServiceDefinition, 'finalization'> | null,
  images?: Pick<ServiceImages, 'shippedRecipe'> | null,
): readonly string[] {
  const { version } = from.service;
  return [
    // The version cannot change without running members, because only they can tell whether the last upgrade was finalized.
    ...(kept?.finalization !== undefined && to.service.version !== version
      ? [`service.version cannot change while no member runs: apply ${version} to the kept data first.`]
      : []),
    ...(kept !== null && to.nodes !== from.nodes
      ? [`nodes cannot change while no member runs: apply ${String(from.nodes)} to the kept data first.`]
      : []),
    ...(from.network.subnets !== undefined && to.network.subnets === undefined
      ? ['network.subnets cannot be removed, because the nodes keep their addresses: restore the line.']
      : []),
    ...(from.authentication && !to.authentication
      ? ['authentication cannot be turned off in an existing cluster: remove the line.']
      : []),
    ...findRefusedRecipeEdits(from, to, images?.shippedRecipe),
  ];
}

/** Safety rule: a resize changes nothing else. Returns the refusal if other keys differ, or `others` names further changes. Pure. */
export function findMixedEdits(
  from: ResolvedCluster,
  to: ResolvedCluster,
  others: readonly string[] = [],
): readonly string[] {
  const edits = [...differences(from, { ...to, nodes: from.nodes }), ...others];
  return edits.length === 0
    ? []
    : [`nodes must change alone. Apply this before or after the resize: ${edits.join('; ')}.`];
}
