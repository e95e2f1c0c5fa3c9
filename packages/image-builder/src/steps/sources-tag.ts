import { BuildRefused } from '../build-refused.js';
import { tagKeys } from '../build/tags.js';
import type { ImageDefinition } from '../definition/definition.js';
import type { ObtainedSource } from '../sources/obtain.js';

/** The maximum length of a tag value: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/Using_Tags.html#tag-restrictions */
const valueLength = 256;

/** The number of digits in a shortened checksum, enough to distinguish files. */
const shortChecksum = 12;

/**
 * Formats the sources tag as a comma-separated list of entries like `consul=debian:1.8.7:<sha256>`. Checksums are shortened if necessary.
 * Next, the checksums and the companions of other sources are omitted.
 * If the value is still too long, the build is refused, because truncation would silently drop a source.
 */
export function sourcesTag(
  { name: image, version }: Pick<ImageDefinition, 'name' | 'version'>,
  sources: readonly Pick<ObtainedSource, 'name' | 'variant' | 'isCompanion'>[],
): string {
  const withChecksumsOf = (digits: number): string =>
    sources
      .map(
        ({ name, variant: { kind, version: of, sha256 } }) =>
          `${name}=${kind}:${of}:${sha256.slice(0, digits)}`,
      )
      .join(',');
  const whole = withChecksumsOf(64);
  if (whole.length <= valueLength) return whole;
  const text = withChecksumsOf(shortChecksum);
  if (text.length <= valueLength) return text;
  const main = sources.filter(({ isCompanion }) => isCompanion !== true);
  const versions = main.map(({ name, variant }) => `${name}=${variant.kind}:${variant.version}`).join(',');
  if (main.length < sources.length && versions.length <= valueLength) return versions;
  throw new BuildRefused(
    'definition',
    `image.ts of ${image} ${version}: sources: the tag ${tagKeys.sources} holds ${valueLength} characters, but these ${sources.length} sources need ${text.length}. Shorten their names or use fewer sources.`,
  );
}
