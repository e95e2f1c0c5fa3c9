import { z } from 'zod';

/** Records in a hosted zone that lead to a cluster. */
export interface ClusterNames {
  /** Id of the hosted zone. */
  readonly zoneId: string;
  /** Name of the cluster, with or without that of the zone: `consul.prod`. The name of a node stands before it. */
  readonly domain: string;
}

/** The same as a stack tells it, with the whole names. */
export interface DescribedNames extends ClusterNames {
  /** Leads to all nodes. */
  readonly cluster: string;
  /** By node. */
  readonly nodes: Readonly<Record<string, string>>;
}

/** Reads the id of a hosted zone. Those of AWS begin with `Z`, which its API does not promise: it names a length alone. */
export const hostedZoneSchema: z.ZodType<string, string> = z
  .string()
  .regex(/^[0-9A-Z]{1,32}$/, 'must be the id of a hosted zone like Z0123456789ABCDEFGHIJ');

/** Reads the name of a cluster in its zone. */
export const domainSchema: z.ZodType<string, string> = z
  .string()
  .max(200)
  .regex(/^[a-z0-9-]{1,63}(\.[a-z0-9-]{1,63})*$/, 'must be a domain name like orders.prod');

const fields = { zoneId: hostedZoneSchema, domain: domainSchema };

/** Reads the names of a spec. */
export const namesSchema: z.ZodType<ClusterNames> = z.strictObject(fields);

/** Reads the names of a description. */
export const describedNamesSchema: z.ZodType<DescribedNames> = z.object({
  ...fields,
  cluster: z.string(),
  nodes: z.record(z.string(), z.string()),
});
