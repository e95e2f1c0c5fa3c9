import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { releaseSchema } from '@moult/rolling-upgrade';
import type { Image, NodeSpec, Release, StrategyName } from '@moult/rolling-upgrade/internal';

/** The engine's inputs that Terraform's outputs do not contain, such as the image and the strategy. */
export interface ReleaseParts {
  readonly image: Image;
  /** The version every member itself must report afterwards. */
  readonly serviceVersion: string;
  /** For an image that converts data: the service version that it runs on the old data until the conversion. */
  readonly convertsFrom?: string | undefined;
  /** Why the image must not begin a conversion, if there is a reason. */
  readonly conversionBlocker?: string | undefined;
  readonly strategy: StrategyName;
  /** The EC2 instance type, set only if the operator gave one explicitly. */
  readonly instanceType?: string | undefined;
  /** Overrides of the engine's defaults. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

/**
 * Builds the engine's description of what to roll out: image, launch template and nodes.
 * @throws {z.ZodError} if a field is invalid, with an issue that names it.
 */
export function releaseOf(description: ClusterDescription, parts: ReleaseParts): Release {
  return releaseSchema.parse({
    cluster: description.cluster,
    release: description.release,
    template: description.launchTemplate,
    nodes: nodesOf(description),
    // The fields are copied one by one, because `parts` may have extra fields that the release schema rejects.
    image: parts.image,
    serviceVersion: parts.serviceVersion,
    ...(parts.convertsFrom === undefined ? {} : { convertsFrom: parts.convertsFrom }),
    ...(parts.conversionBlocker === undefined ? {} : { conversionBlocker: parts.conversionBlocker }),
    strategy: parts.strategy,
    ...(parts.instanceType === undefined ? {} : { instanceType: parts.instanceType }),
    settings: parts.settings ?? {},
  });
}

/** Converts the nodes in Terraform's outputs to the engine's format. */
export function nodesOf({ nodes }: Pick<ClusterDescription, 'nodes'>): readonly NodeSpec[] {
  return nodes.map(({ name, zone, volumeId, serviceAddress }) => ({
    name,
    zone,
    volume: volumeId,
    address: serviceAddress,
  }));
}
