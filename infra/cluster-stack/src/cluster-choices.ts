import { z } from 'zod';

/** The origin of a spec's values, which a later command needs in order to preserve them. */
export interface ClusterChoices {
  /** The default replacement strategy. */
  readonly strategy: 'swap' | 'replace';
  /** `seen` if the operator's CIDR block is the caller's detected address, which later commands update. */
  readonly operatorFrom: 'given' | 'seen';
  /** `id` if the user gave an image id, which a search by name and version must not replace. */
  readonly imageFrom: 'name' | 'id';
}

/** The choices and their values, as in a stack's output. */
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

/** Validates the choices of a spec. */
export const choicesSchema: z.ZodType<ClusterChoices> = z.strictObject(how);

/** Parses the choices of a stack's output. */
export const describedChoicesSchema: z.ZodType<DescribedChoices> = z.object({
  ...how,
  instanceType: z.string(),
  keyPair: z.string(),
  operatorCidr: z.string(),
  dataVolumeGiB: z.coerce.number().int().positive(),
});
