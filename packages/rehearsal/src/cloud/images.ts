import { join } from 'node:path';
import { type Clients, thisProcess } from '@moult/aws/internal';
import { build } from '@moult/image-builder';
import type { BuildEvent, BuildResult, BuildSettings, LoadedDefinition } from '@moult/image-builder/internal';
import type { ImageFacts } from '@moult/report/internal';
import { home } from './workspace.js';

/** The inputs of an image build, apart from the definition. */
export interface BuildParts {
  readonly clients: Clients;
  readonly watch: (version: string, event: BuildEvent) => void;
  readonly signal: AbortSignal;
  readonly onSources?: BuildSettings['onSources'];
  /** `debian` downloads the service only from Debian's archive. */
  readonly sourceKind?: 'debian';
  /** The subnet to build in. If omitted, the build uses the default VPC, whose CIDR block only one local cloud per host can use at a time. */
  readonly subnetId?: string | undefined;
  /** Tags for everything that the build creates. */
  readonly tags?: BuildSettings['tags'];
}

/** Finds the image of a definition, or builds and tests it if the definition has changed. */
export async function provideImage(
  definition: LoadedDefinition,
  { clients, watch, signal, onSources, sourceKind, subnetId, tags }: BuildParts,
): Promise<BuildResult> {
  const { version } = definition.definition;
  return build(definition, {
    ec2: clients.ec2Reads,
    mode: 'publish',
    ...(sourceKind === undefined ? {} : { sourceKind }),
    ...(subnetId === undefined ? {} : { subnetId }),
    watch: (event) => {
      watch(version, event);
    },
    onSources,
    tags,
    cacheDir: join(home, 'sources'),
    logDir: join(home, 'logs'),
    keepOnFailure: false,
    signal,
    environment: process.env,
    owner: thisProcess(),
    now: () => new Date(),
  });
}

/** An image as a report shows it. */
export function imageFacts({ imageId, name, version, digest, base, sources }: BuildResult): ImageFacts {
  return {
    id: imageId,
    name,
    version,
    digest,
    base: base.name,
    sources: sources.map(({ name: what, version: which, sha256, from }) => ({
      name: what,
      version: which,
      sha256,
      from,
    })),
  };
}
