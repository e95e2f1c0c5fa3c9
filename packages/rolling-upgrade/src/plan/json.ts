import { z } from 'zod';
import { errorMessage } from '../model/error-message.js';
import { isSealed } from './hash.js';
import { type Plan, planSchema } from './plan.js';

/** Thrown if a stored plan or journal entry is invalid. `document` says which. */
export class UnreadableDocument extends Error {
  override readonly name = 'UnreadableDocument';
  readonly document: 'plan' | 'journal';

  constructor(document: 'plan' | 'journal', message: string) {
    super(message);
    this.document = document;
  }
}

/** A plan as JSON text, for a file or an approval. */
export function planToJson(plan: Plan): string {
  return JSON.stringify(plan, null, 2);
}

/**
 * Parses a stored plan.
 * @throws {UnreadableDocument} if the text is not JSON, a field is invalid, or the content does not match its hash.
 */
export function parsePlan(text: string): Plan {
  let raw: unknown;
  try {
    raw = JSON.parse(text);
  } catch (cause) {
    throw new UnreadableDocument('plan', `The plan is not JSON: ${errorMessage(cause)}.`);
  }
  const parsed = planSchema.safeParse(raw);
  if (!parsed.success)
    throw new UnreadableDocument('plan', `The plan is invalid: ${z.prettifyError(parsed.error)}`);
  if (!isSealed(parsed.data)) {
    throw new UnreadableDocument(
      'plan',
      'The plan was modified after it was created: its content does not match its hash.',
    );
  }
  return parsed.data;
}
