import { z } from 'zod';

/** Records how a cluster's settings were chosen (given by the user or detected), so that a later command knows which ones to preserve. */
export interface ClusterChoices {
  /** The default replacement strategy. */
  readonly strategy: 'swap' | 'replace';
  /** `seen` if the operator's CIDR block is the caller's detected address, which later commands update. */
  readonly operatorFrom: 'given' | 'seen';
  /** `id` if the user gave an image id, which a search by name and version must not replace. */
  readonly imageFrom: 'name' | 'id';
}

/** How the cluster's settings were chosen, together with their values, as recorded in the stack's Terraform output. */
export interface DescribedChoices extends ClusterChoices {
  readonly instanceType: string;
  readonly keyPair: string;
  readonly operatorCidr: string;
  readonly dataVolumeGiB: number;
}

const how = {
  strategy: z.enum(['swap', 'replace']),
  operatorFrom: z.enum(['given', 'seen']),
  imageFrom: z.enum(['name', 'id']),
};

/** Validates the `choices` field of a cluster spec, which records how its settings were chosen. */
export const choicesSchema: z.ZodType<ClusterChoices> = z.strictObject(how);

/** Parses the `choices` field of the stack's Terraform output, which records how the cluster's settings were chosen. */
export const describedChoicesSchema: z.ZodType<DescribedChoices> = z.object({
  ...how,
  instanceType: z.string(),
  keyPair: z.string(),
  operatorCidr: z.string(),
  dataVolumeGiB: z.coerce.number().int().positive(),
});
