import { z } from 'zod';

/**
 * Validates a cluster name. With 20 characters, the IAM role `ENVIRONMENT-CLUSTER-REGION` stays within 64 characters, and the instance tag
 * that lists five members within 256.
 */
export const clusterNameSchema: z.ZodType<string, string> = z
  .string()
  .regex(
    /^[a-z]([a-z0-9-]{0,18}[a-z0-9])?$/,
    'must be 1 to 20 lower-case letters, digits and dashes, starting with a letter and not ending with a dash',
  )
  // Safety rule: `NAME-access` and `NAME-outputs` are SSM folders of the cluster NAME, and its operator policy matches them as prefixes.
  .refine((name) => !/-(access|outputs)/.test(name), {
    error: 'must not contain -access or -outputs, which name the SSM folders of another cluster',
  });
