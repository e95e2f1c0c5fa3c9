import { z } from 'zod';
import { readPublisherKey } from './openpgp.js';

/** One build of a conda-forge package for linux-64. The whole archive is uploaded to the instance. */
export interface CondaBuild {
  readonly version: string;
  readonly package: string;
  readonly build: string;
  readonly sha256: string;
}

/** One way to download a piece of software. The checksum covers the file itself, so it holds for any mirror. */
export type SourceVariant =
  | { readonly kind: 'url'; readonly version: string; readonly url: string; readonly sha256: string }
  | {
      readonly kind: 'debian';
      readonly version: string;
      readonly suite: string;
      readonly package: string;
      /** The source package, which names the folder on a mirror. Only a host without apt needs it. Default: `package`. */
      readonly sourcePackage?: string | undefined;
      readonly packageVersion: string;
      readonly architecture: string;
      readonly sha256: string;
    }
  | (CondaBuild & {
      readonly kind: 'conda';
      /**
       * Further conda packages that this one needs. They are downloaded only if this variant is used, each as a source named after its
       * package.
       */
      readonly dependencies?: readonly CondaBuild[] | undefined;
    })
  | {
      readonly kind: 'maven';
      readonly version: string;
      /** The SHA-256 of each jar, by `GROUP:ARTIFACT:VERSION` or `GROUP:ARTIFACT:VERSION:CLASSIFIER`. No dependency is resolved. */
      readonly artifacts: Readonly<Record<string, string>>;
      /** The SHA-256 of the tar archive of all jars, which is uploaded to the instance. */
      readonly sha256: string;
    };

/**
 * A file downloaded from the upstream publisher. Its checksum comes from the publisher's list at the first download and is then recorded in
 * `sources.lock.json`.
 */
export interface PublishedRelease {
  readonly version: string;
  readonly url: string;
  /** URL of the list of SHA-256 or SHA-512 checksums, as `sha256sum`, `sha512sum` or `gpg --print-md` writes it. */
  readonly checksums: string;
  /** The signature of the checksum list. Without it, the list is trusted on first use. */
  readonly signature?:
    | {
        /** URL of the detached OpenPGP signature. */
        readonly url: string;
        /** The publisher's public key, in ASCII armour. */
        readonly key: string;
      }
    | undefined;
  /** A signature of the file itself, for publishers that do not sign the list. */
  readonly fileSignature?: FileSignature | undefined;
}

/** A detached OpenPGP signature, made with a primary key that is downloaded and pinned by its fingerprint. */
export interface FileSignature {
  readonly url: string;
  readonly keyUrl: string;
  /** 40 upper-case hexadecimal digits. */
  readonly fingerprint: string;
  /** Further accepted keys at `keyUrl`, for a project with several release managers. */
  readonly otherFingerprints?: readonly string[] | undefined;
}

/** A package in the publisher's signed apt archive. Its file and checksum are recorded in `sources.lock.json` at the first download. */
export interface ArchivePackage {
  /** The folder that contains `dists` and `pool`, without a final slash. */
  readonly url: string;
  /** The environment variable that may name a mirror of `url`. */
  readonly mirrorVariable: string;
  /** The publisher's public key, in ASCII armour. */
  readonly key: string;
  readonly suite: string;
  readonly architecture: string;
  readonly package: string;
  /** An upstream version, or a series such as `17` for its newest release. Default: the newest release. */
  readonly version?: string | undefined;
  /** Excludes this version and later ones. */
  readonly below?: string | undefined;
}

/**
 * Software that the builder downloads, verifies and uploads to the instance. It comes from the publisher (`release` or `archive`), or
 * else from the first reachable variant.
 */
export interface Source {
  readonly name: string;
  readonly release?: PublishedRelease | undefined;
  readonly archive?: ArchivePackage | undefined;
  /** An earlier source that this one completes. It comes from the same kind of origin, and is omitted if it has none of that kind. */
  readonly follows?: string | undefined;
  readonly variants: readonly SourceVariant[];
}

const sha256 = z.string().regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits');
const word = z.string().regex(/^[A-Za-z0-9.+~:_-]+$/, 'must be a plain word');
/** A conda name, version or build string. `:` and a leading `-` are refused, because micromamba would read them as a channel or an option. */
const condaWord = z.string().regex(/^\w[\w.+-]*$/, 'must be a plain word');

const condaBuild = z.strictObject({ version: condaWord, package: condaWord, build: condaWord, sha256 });
const sourceName = z.string().regex(/^[a-z][a-z0-9-]*$/, 'must be lower case');

const fingerprint = z.string().regex(/^[0-9A-F]{40}$/, 'must be 40 upper-case hexadecimal digits');
const coordinates = z.string().regex(/^\w[\w.-]*(:\w[\w.-]*){2,3}$/, 'must be GROUP:ARTIFACT:VERSION');

const url = z.url({ protocol: /^https$/ });
/** A pinned checksum protects the file on any transport. */
const pinnedUrl = z.url({ protocol: /^(https?|file)$/ });

const publicKey = z
  .string()
  .refine((key) => readPublisherKey(key) !== undefined, 'must be an RSA public key in ASCII armour');

const releaseSchema: z.ZodType<PublishedRelease> = z.strictObject({
  version: word,
  url,
  checksums: url,
  signature: z
    .strictObject({
      url,
      key: publicKey,
    })
    .optional(),
  fileSignature: z
    .strictObject({
      url,
      keyUrl: url,
      fingerprint,
      otherFingerprints: z.array(fingerprint).optional(),
    })
    .optional(),
});

export const sourceSchema: z.ZodType<Source> = z
  .strictObject({
    name: sourceName,
    release: releaseSchema.optional(),
    archive: z
      .strictObject({
        url,
        mirrorVariable: word,
        key: publicKey,
        suite: word,
        architecture: word,
        package: word,
        version: word.optional(),
        below: word.optional(),
      })
      .optional(),
    follows: sourceName.optional(),
    variants: z.array(
      z.discriminatedUnion('kind', [
        z.strictObject({ kind: z.literal('url'), version: word, url: pinnedUrl, sha256 }),
        z.strictObject({
          kind: z.literal('debian'),
          version: word,
          suite: word,
          package: word,
          sourcePackage: word.optional(),
          packageVersion: word,
          architecture: word,
          sha256,
        }),
        z.strictObject({
          kind: z.literal('maven'),
          version: word,
          artifacts: z.record(coordinates, sha256),
          sha256,
        }),
        condaBuild.extend({
          kind: z.literal('conda'),
          dependencies: z.array(condaBuild.extend({ package: sourceName })).optional(),
        }),
      ]),
    ),
  })
  .refine(({ release, archive, variants }) => (release ?? archive) !== undefined || variants.length > 0, {
    path: ['variants'],
    error: 'needs at least one variant',
  });
