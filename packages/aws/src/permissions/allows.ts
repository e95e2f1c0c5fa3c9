import type { Conditions, Denial, PolicyDocument, Statement } from './policy-document.js';

/** A request to evaluate against a policy. A call that touches several resources is allowed only if each of them is. */
export interface PolicyRequest {
  readonly action: string;
  /** An ARN, or `*` for an action without resource-level permissions. */
  readonly resource: string;
  /** The request context by condition key, such as `aws:ResourceTag/moult:cluster`. */
  readonly context?: Readonly<Record<string, string>>;
}

/** A policy that may also have denials, as that of the nodes' role does. */
export interface EvaluatedPolicy extends Pick<PolicyDocument, 'Version'> {
  readonly Statement: readonly (Denial | Statement)[];
}

/**
 * Whether a policy allows a request, assuming that no other policy applies. It supports only the features that Moult's policies use. Pure.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html
 */
export function allows({ Statement }: EvaluatedPolicy, asked: PolicyRequest): boolean {
  const effects = Statement.filter((one) => covers(one, asked)).map(({ Effect }) => Effect);
  return effects.includes('Allow') && !effects.includes('Deny');
}

function covers(statement: Denial | Statement, { action, resource, context = {} }: PolicyRequest): boolean {
  const matches = (pattern: string): boolean => isLike(pattern, resource);
  if (!statement.Action.some((one) => (one.includes('*') ? isLike(one, action) : one === action)))
    return false;
  if (statement.Effect === 'Allow')
    return statement.Resource.some(matches) && holds(statement.Condition ?? {}, context);
  return statement.Resource?.some(matches) ?? statement.NotResource?.some(matches) === false;
}

/** Evaluates conditions. A missing key equals no value, and commas separate the values of a multivalued key. */
function holds(conditions: Conditions, context: Readonly<Record<string, string>>): boolean {
  const { StringEquals, StringLike, ArnEquals, DateLessThan, Null } = conditions;
  const valuesOf = (key: string): readonly string[] => context[key]?.split(',') ?? [];
  return [
    holdsForEach(StringEquals, (key, value) => context[key] === value),
    holdsForEach(StringLike, (key, pattern) => valuesOf(key).some((value) => isLike(pattern, value))),
    holdsForEach(ArnEquals, (key, arns) => valuesOf(key).some((value) => arns.includes(value))),
    holdsForEach(conditions['ForAllValues:StringEquals'], (key, values) =>
      valuesOf(key).every((value) => values.includes(value)),
    ),
    holdsForEach(conditions['ForAllValues:StringNotLike'], (key, pattern) =>
      valuesOf(key).every((value) => !isLike(pattern, value)),
    ),
    holdsForEach(DateLessThan, (key, time) => Date.parse(context[key] ?? '') < Date.parse(time)),
    holdsForEach(Null, (key, absent) => String(context[key] === undefined) === absent),
  ].every(Boolean);
}

function holdsForEach<Value>(
  byKey: Readonly<Record<string, Value>> | undefined,
  test: (key: string, value: Value) => boolean,
): boolean {
  return Object.entries(byKey ?? {}).every(([key, value]) => test(key, value));
}

/** Matches an IAM pattern, in which `*` matches any characters, including slashes and colons. */
function isLike(pattern: string, text: string): boolean {
  const parts = pattern.split('*').map((part) => part.replaceAll(/[\\^$.+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(text);
}
