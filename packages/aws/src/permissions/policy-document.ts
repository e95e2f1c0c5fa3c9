/** An IAM policy document with `Allow` statements only. https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements.html */
export interface PolicyDocument {
  readonly Version: '2012-10-17';
  readonly Statement: readonly Statement[];
}

/** Actions that are allowed on these resources, under these conditions. */
export interface Statement {
  /** A label. A policy that would exceed IAM's size limit is printed without labels. */
  readonly Sid?: string;
  readonly Effect: 'Allow';
  readonly Action: readonly string[];
  /** ARNs; `*` in them stands for any characters. */
  readonly Resource: readonly string[];
  readonly Condition?: Conditions;
}

/** Actions that are denied on these resources, or on all others, whatever other statements allow. */
export interface Denial {
  readonly Effect: 'Deny';
  readonly Action: readonly string[];
  readonly Resource?: readonly string[];
  readonly NotResource?: readonly string[];
}

/** The condition that an account owns the resource. It is undefined for the account `*`, which stands for an unknown one. Pure. */
export function ownedBy(account: string): Conditions | undefined {
  return account === '*' ? undefined : { StringEquals: { 'aws:ResourceAccount': account } };
}

/** A statement's conditions, by operator and key. All of them must hold. */
export interface Conditions {
  readonly StringEquals?: Readonly<Record<string, string>>;
  /** Every value of the key must be among these. */
  readonly 'ForAllValues:StringEquals'?: Readonly<Record<string, readonly string[]>>;
  /** The key must match the pattern. */
  readonly StringLike?: Readonly<Record<string, string>>;
  /** No value of the key may match the pattern. */
  readonly 'ForAllValues:StringNotLike'?: Readonly<Record<string, string>>;
  /** The key must equal one of the ARNs. */
  readonly ArnEquals?: Readonly<Record<string, readonly string[]>>;
  /** The key must be an earlier time (ISO 8601). */
  readonly DateLessThan?: Readonly<Record<string, string>>;
  /** `true`: the request has no such key; `false`: it has one. */
  readonly Null?: Readonly<Record<string, 'true' | 'false'>>;
}
