import { type Catalogue, previousRelease, readCatalogue } from '../catalogue/catalogue.js';

/** A release as a container image. */
export interface ReleaseImage {
  /** The image's tag, such as `infra:v1`. */
  readonly tag: string;
  /** Folder of the release in the repository. */
  readonly project: string;
  /** The folders of the releases whose manifests the bundled programs read: this release and its predecessors. */
  readonly manifests: readonly string[];
  /** The machine images that the container can build: those of this release and the previous one. */
  readonly images: readonly string[];
  /** The container image of the previous release, which `test-upgrade` starts from. */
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
