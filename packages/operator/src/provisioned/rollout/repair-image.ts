import type { VolumeUse } from '@moult/aws/internal';

/** An instance of the cluster. */
export interface RunningImage {
  readonly node: string | undefined;
  readonly release: string;
  readonly imageId: string;
  readonly templateVersion: number;
}

/** The candidate images for a repair. */
interface Candidates {
  /** The last image used with each data volume that the repair keeps. */
  readonly uses: readonly VolumeUse[];
  /** The nodes that keep their data. */
  readonly keeping: readonly string[];
  readonly running: readonly RunningImage[];
  /** The image and release that Terraform last applied. */
  readonly applied: Pick<RunningImage, 'imageId' | 'release'>;
}

/**
 * Picks the image for a repair: the newest that the nodes' volumes were last used with, so that it is never older than their data. If the
 * volumes record none, it picks the image that most instances run. Pure.
 */
export function repairImage({ uses, keeping, running, applied }: Candidates): Candidates['applied'] {
  const [newest] = uses.toSorted((one, other) =>
    other.serviceVersion.localeCompare(one.serviceVersion, 'en', { numeric: true }),
  );
  const count = ({ imageId }: RunningImage): number =>
    running.filter((one) => one.imageId === imageId).length;
  const own = running.filter(({ node = '' }) => keeping.includes(node));
  const [commonest] = (own.length > 0 ? own : running).toSorted((one, other) => count(other) - count(one));
  const { release, imageId } = newest ?? commonest ?? applied;
  return { release, imageId };
}
