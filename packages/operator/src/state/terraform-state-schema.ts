import { z } from 'zod';

/** The used fields of Terraform's state format 4, as `terraform state pull` prints it and the S3 backend stores it. */
export interface TerraformState {
  readonly version: 4;
  readonly outputs: Readonly<Record<string, { readonly value?: unknown }>>;
  readonly resources: readonly {
    readonly module?: string | undefined;
    readonly mode: string;
    readonly type: string;
    readonly name: string;
    readonly instances: readonly {
      readonly index_key?: string | number | undefined;
      readonly status?: string | undefined;
      readonly attributes?:
        | { readonly id?: string | null | undefined; readonly volume_id?: string | null | undefined }
        | null
        | undefined;
    }[];
  }[];
}

/** Parses Terraform's state. All attributes are kept, because they show whether a resource has changed. */
export const terraformStateSchema: z.ZodType<TerraformState> = z.object({
  version: z.literal(4, 'is not a Terraform state of format version 4'),
  outputs: z.record(z.string(), z.object({ value: z.unknown() })),
  resources: z.array(
    z.object({
      module: z.string().optional(),
      mode: z.string(),
      type: z.string(),
      name: z.string(),
      instances: z.array(
        z.object({
          index_key: z.union([z.string(), z.number()]).optional(),
          status: z.string().optional(),
          attributes: z.looseObject({ id: z.string().nullish(), volume_id: z.string().nullish() }).nullish(),
        }),
      ),
    }),
  ),
});
