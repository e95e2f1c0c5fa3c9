import { z } from 'zod';

/** Where a piece of software in an image came from. */
export interface SourceFacts {
  readonly name: string;
  readonly version: string;
  readonly sha256: string;
  /** A URL, or a package with its version. */
  readonly from: string;
}

/** An image as its tags describe it. Unknown values are null. */
export interface ImageFacts {
  readonly id: string;
  readonly name: string;
  readonly version: string;
  /** The digest of the image's build inputs. */
  readonly digest: string | null;
  readonly base: string | null;
  readonly sources: readonly SourceFacts[];
}

/** One change that Terraform applied to the cluster's stack. */
export interface TerraformChange {
  readonly address: string;
  readonly action: 'create' | 'update' | 'replace' | 'delete' | 'import' | 'forget';
}

/** The release, image and stack changes of a run. `from` is null for a new cluster. */
export interface Changed {
  readonly cluster: string;
  readonly release: { readonly from: string | null; readonly to: string };
  readonly image: { readonly from: ImageFacts | null; readonly to: ImageFacts };
  readonly template: { readonly id: string; readonly version: number };
  /** Null if Terraform's changes are unknown; empty if there were none. */
  readonly terraform: readonly TerraformChange[] | null;
}

const imageFactsSchema: z.ZodType<ImageFacts> = z.strictObject({
  id: z.string(),
  name: z.string(),
  version: z.string(),
  digest: z.string().nullable(),
  base: z.string().nullable(),
  sources: z.array(
    z.strictObject({ name: z.string(), version: z.string(), sha256: z.string(), from: z.string() }),
  ),
});

/** Validates a {@link Changed}. */
export const changedSchema: z.ZodType<Changed> = z.strictObject({
  cluster: z.string(),
  release: z.strictObject({ from: z.string().nullable(), to: z.string() }),
  image: z.strictObject({ from: imageFactsSchema.nullable(), to: imageFactsSchema }),
  template: z.strictObject({ id: z.string(), version: z.int() }),
  terraform: z
    .array(
      z.strictObject({
        address: z.string(),
        action: z.enum(['create', 'update', 'replace', 'delete', 'import', 'forget']),
      }),
    )
    .nullable(),
});
