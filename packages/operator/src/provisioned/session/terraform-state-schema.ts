import { z } from 'zod';

/** Terraform's state in its format 4, as `terraform state pull` prints it and its S3 backend keeps it: the fields that are used. */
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

/** The one reader of that format. Attributes are all kept: they tell whether a resource was changed. */
export const terraformStateSchema: z.ZodType<TerraformState> = z.object({
  version: z.literal(4, 'is not a state of Terraform in the format 4'),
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
