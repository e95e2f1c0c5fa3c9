import { z } from 'zod';
import { script } from './values.js';

/** The key `create.applications` of a description: how each application gets logins of its own. */
export interface Applications {
  readonly issue: string;
  readonly revoke: string;
  readonly list: string;
  readonly may: string;
  readonly defaultPrefix?: string;
  readonly takesPolicy?: boolean;
}

/** Validates the shape of the key `create.applications`. */
export const applicationsSchema: z.ZodType<Applications> = z.strictObject({
  issue: script.describe(
    'Creates $MOULT_USER with $MOULT_PASSWORD, limited to $MOULT_PREFIX. Exits with 3 to refuse.',
  ),
  revoke: script.describe('Ends the access of $MOULT_USER, also on its open connections.'),
  list: script.describe('Prints the users, one on each line.'),
  may: z
    .string()
    .includes('{prefix}', 'must contain {prefix}')
    .describe('Completes the sentence "The application may …".'),
  defaultPrefix: z
    .string()
    .regex(/\{name\}[^a-z0-9-]/, 'must have {name} and then a separator that no name has, such as {name}/')
    .exactOptional()
    .describe('The prefix of an application without --prefix. Default: {name}/.'),
  takesPolicy: z.boolean().exactOptional().describe('Set if `issue` reads $MOULT_POLICY. Enables --policy.'),
});
