import { type Catalogue, previousRelease, readCatalogue } from '../catalogue/catalogue.js';

/** A release as a container image. */
export interface ReleaseImage {
  /** `infra:v1` */
  readonly tag: string;
  /** Folder of the release in the repository. */
  readonly project: string;
  /** Releases whose name and version its programs read: its own, and the one that it upgrades. */
  readonly manifests: readonly string[];
  /** Definitions of machine images that can be built with it: of its own, and of the one that it upgrades. */
  readonly images: readonly string[];
  /** The image of the release before it, which `test-upgrade` begins with. */
  readonly previous: string | null;
}

const catalogue = readCatalogue();

/** Images by the name of their Nx project. */
export const releaseImages: Readonly<Record<string, ReleaseImage>> = Object.fromEntries(
  catalogue.releases.map((release) => [release.command, imageOf(release)]),
);

function imageOf(release: Catalogue['releases'][number]): ReleaseImage {
  const previous = previousRelease(catalogue, release);
  const before = previous === undefined ? undefined : imageOf(previous);
  const images = [previous?.image, release.image].filter((image) => image !== undefined);
  return {
    tag: release.container ?? `${release.command}:latest`,
    project: release.folder,
    manifests: [...(before?.manifests ?? []), release.folder],
    images: images.map(({ name, version }) => `${name}/${version}`),
    previous: before?.tag ?? null,
  };
}
