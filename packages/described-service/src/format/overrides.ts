import { z } from 'zod';
import { routedQuery } from './calls.js';
import type { Call, Description } from './description.js';
import type { Problem } from './references.js';
import { path } from './values.js';

/** An entry of the key `overrides`: one way to reconfigure the running service. */
export interface DescribedOverrides {
  readonly source: string;
  readonly list: Call;
  readonly values?: string;
  readonly remedy?: string;
}

/** Each entry is a further call of `status`, and OpenSSH allows only ten sessions per connection. */
const maxSources = 4;

/** Validates the shape of the key `overrides`. */
export const overridesSchema: z.ZodType<readonly DescribedOverrides[]> = z
  .array(
    z.strictObject({
      source: z.string().min(1).describe('Completes the message "the setting is overridden by".'),
      list: routedQuery.describe(
        'Lists the values that were set at run time. Its answer is called `answer`.',
      ),
      values: path
        .exactOptional()
        .describe(
          'A map of names to values, or a list of maps with `name`, `value` and `configured`. Default: answer.',
        ),
      remedy: z.string().min(1).exactOptional().describe('A sentence that says how to remove such a value.'),
    }),
  )
  .max(maxSources);

/** Checks that there can be a definition to compare with. Pure. */
export function overrideProblems({ overrides, create }: Description): readonly Problem[] {
  if (overrides === undefined || create !== undefined) return [];
  return [
    {
      at: ['overrides'],
      message: 'needs the key "create", because only a created cluster has service.settings',
    },
  ];
}
