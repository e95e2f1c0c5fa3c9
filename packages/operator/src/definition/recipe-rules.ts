import type { ServiceDefinition } from '@moult/service';
import type { ResolvedCluster } from './resolved.js';

type Recipe = ResolvedCluster['image']['recipe'];
type WithRecipe = { readonly image: Pick<ResolvedCluster['image'], 'recipe'> };

/**
 * Safety rule: members of the old and the new image must reach each other. Terraform closes a port for all members at once, before any is
 * replaced. Returns a sentence for each edit of a user's description that would separate them. `shipped` stands for a definition without
 * a recipe, so that a switch between Moult's description and an edited copy is checked too. Pure.
 */
export function findRefusedRecipeEdits(
  { image: before }: WithRecipe,
  { image: after }: WithRecipe,
  shipped: Recipe,
): readonly string[] {
  const [from, to] = [before.recipe ?? shipped, after.recipe ?? shipped];
  if (from === undefined || to === undefined) return [];
  const kept = to['peerPorts']?.split(' ') ?? [];
  const closed = (from['peerPorts']?.split(' ') ?? []).filter((port) => !kept.includes(port));
  return [
    ...closed.map(
      (port) =>
        `create.ports.peers cannot lose ${port} in an existing cluster, because the running members may use it: list it again.`,
    ),
    ...(from['certificates'] === to['certificates']
      ? []
      : [
          'create.certificates cannot change in an existing cluster, because members with and without TLS cannot form one.',
        ]),
  ];
}

/** Removes `rebuild` from a service whose description has gained `create.rejoin` since this definition's image was built. Pure. */
export function restrictToRecipe(service: ServiceDefinition, { image }: WithRecipe): ServiceDefinition {
  const { rebuild, ...rest } = service;
  if (rebuild === undefined || image.recipe?.['rejoin'] !== 'no') return service;
  const whyMissing = { ...service.whyMissing, rebuild: 'The running image was built without create.rejoin' };
  return { ...rest, whyMissing };
}
