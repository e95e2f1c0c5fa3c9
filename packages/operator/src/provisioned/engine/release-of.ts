import type { ClusterDescription } from '@moult/cluster-stack';
import {
  type Image,
  type NodeSpec,
  type Release,
  releaseSchema,
  type StrategyName,
} from '@moult/rolling-upgrade';

/** What a description made by Terraform does not say of a release. */
export interface ReleaseParts {
  readonly image: Image;
  /** The version every member itself must report afterwards. */
  readonly serviceVersion: string;
  /** The version that the image runs on data of the one before. */
  readonly convertsFrom?: string | undefined;
  readonly strategy: StrategyName;
  /** Where somebody asked for it by name. */
  readonly instanceType?: string | undefined;
  /** What differs from the engine's defaults. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

/**
 * The release the engine is to bring about.
 * @throws {z.ZodError} when a part of it is wrong, each issue naming its field.
 */
export function releaseOf(description: ClusterDescription, parts: ReleaseParts): Release {
  return releaseSchema.parse({
    cluster: description.cluster,
    release: description.release,
    template: description.launchTemplate,
    nodes: nodesOf(description),
    // One by one: a caller may know more of an image than a release takes.
    image: parts.image,
    serviceVersion: parts.serviceVersion,
    ...(parts.convertsFrom === undefined ? {} : { convertsFrom: parts.convertsFrom }),
    strategy: parts.strategy,
    ...(parts.instanceType === undefined ? {} : { instanceType: parts.instanceType }),
    settings: parts.settings ?? {},
  });
}

/** The nodes of a stack as the engine knows them. */
export function nodesOf({ nodes }: Pick<ClusterDescription, 'nodes'>): readonly NodeSpec[] {
  return nodes.map(({ name, zone, volumeId, serviceAddress }) => ({
    name,
    zone,
    volume: volumeId,
    address: serviceAddress,
  }));
}
