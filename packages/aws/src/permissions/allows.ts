import type { Conditions, PolicyDocument, Statement } from './policy-document.js';

/** One question to IAM. A call that touches several resources is allowed when each of them is. */
export interface Asked {
  readonly action: string;
  /** An ARN; `*` where AWS limits the action to nothing. */
  readonly resource: string;
  /** What AWS knows of the call and of the resource, by condition key: `aws:ResourceTag/moult:cluster`. */
  readonly context?: Readonly<Record<string, string>>;
}

/**
 * Whether a policy of ours allows it, as IAM would say where no other policy has a word in it. Knows what our policies are
 * made of and no more. Pure.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html
 */
export function allows({ Statement }: PolicyDocument, asked: Asked): boolean {
  return Statement.some((one) => covers(one, asked));
}

function covers({ Action, Resource, Condition = {} }: Statement, asked: Asked): boolean {
  const { action, resource, context = {} } = asked;
  return (
    Action.includes(action) &&
    Resource.some((pattern) => isLike(pattern, resource)) &&
    holds(Condition, context)
  );
}

/** A key that the request does not have equals nothing. Commas separate the values of a multivalued key. */
function holds(
  { StringEquals = {}, 'ForAllValues:StringEquals': allAmong = {}, Null = {} }: Conditions,
  context: Readonly<Record<string, string>>,
): boolean {
  return (
    Object.entries(StringEquals).every(([key, value]) => context[key] === value) &&
    Object.entries(allAmong).every(([key, values]) =>
      (context[key]?.split(',') ?? []).every((value) => values.includes(value)),
    ) &&
    Object.entries(Null).every(([key, absent]) => String(context[key] === undefined) === absent)
  );
}

/** `*` stands for any characters, slashes and colons among them. */
function isLike(pattern: string, text: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/[\\^$.+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(text);
}
