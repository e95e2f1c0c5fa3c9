import { z } from 'zod';
import { changeSchema, valueQuery } from './calls.js';
import type { Call, Description } from './description.js';
import { stringsIn } from './placeholders.js';
import type { Problem } from './references.js';

/** The key `keyValue` of a description: the requests with which `--verify-writes` uses the service as a key-value store. */
export interface DescribedKeyValue {
  readonly write: Call;
  readonly read: Call & { readonly value?: string };
  readonly delete: Call;
}

/** Validates the shape of the key `keyValue`. */
export const keyValueSchema: z.ZodType<DescribedKeyValue> = z.strictObject({
  write: changeSchema.describe('Stores {value} under {key}.'),
  read: valueQuery.describe('Reads {key}. The key is absent if the answer has nothing at the path `value`.'),
  delete: changeSchema.describe('Removes {key}. It must also succeed if the key is absent.'),
});

/** Checks that each call is a request for one key. Pure. */
export function keyValueProblems({ keyValue }: Description): readonly Problem[] {
  if (keyValue === undefined) return [];
  return (['write', 'read', 'delete'] as const).flatMap((name) => {
    const call = keyValue[name];
    const texts = stringsIn(call).map(([, text]) => text);
    // Safety rule: a call without {key} would write or delete something other than Moult's keys.
    const unused = ['{key}', ...(name === 'write' ? ['{value}'] : [])].filter(
      (placeholder) => !texts.some((text) => text.includes(placeholder)),
    );
    return [
      ...(call.run === undefined ? [] : ['must be a request, because it is sent many times a second']),
      ...unused.map((placeholder) => `must use ${placeholder}`),
      ...(name === 'read' && !('value' in call) ? ['needs the path `value`'] : []),
    ].map((message) => ({ at: ['keyValue', name], message }));
  });
}
