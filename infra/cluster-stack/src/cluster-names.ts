import { z } from 'zod';

/** A cluster's DNS records in a Route 53 hosted zone. */
export interface ClusterNames {
  /** Id of the hosted zone. */
  readonly zoneId: string;
  /** The cluster's DNS name, with or without the zone's: `consul.prod`. Each node's name is a subdomain of it. */
  readonly domain: string;
}

/** The DNS names in a stack's output, fully qualified. */
export interface DescribedNames extends ClusterNames {
  /** The name that resolves to all nodes. */
  readonly cluster: string;
  /** The name of each node. */
  readonly nodes: Readonly<Record<string, string>>;
}

/** Validates a hosted zone id. AWS's ids start with `Z`, but its API guarantees only their length. */
export const hostedZoneSchema: z.ZodType<string, string> = z
  .string()
  .regex(/^[0-9A-Z]{1,32}$/, 'must be the id of a hosted zone like Z0123456789ABCDEFGHIJ');

/** Validates a cluster's DNS name. */
export const domainSchema: z.ZodType<string, string> = z
  .string()
  .max(200)
  .regex(/^[a-z0-9-]{1,63}(\.[a-z0-9-]{1,63})*$/, 'must be a domain name like orders.prod');

const fields = { zoneId: hostedZoneSchema, domain: domainSchema };

/** Validates the DNS names of a spec. */
export const namesSchema: z.ZodType<ClusterNames> = z.strictObject(fields);

/** Parses the DNS names of a stack's output. */
export const describedNamesSchema: z.ZodType<DescribedNames> = z.object({
  ...fields,
  cluster: z.string(),
  nodes: z.record(z.string(), z.string()),
});
