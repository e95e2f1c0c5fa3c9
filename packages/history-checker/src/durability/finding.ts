import type { Operation, Value } from '../history/operation.js';

/** A final value on a member that contradicts the responses that clients received. */
export type Finding =
  | {
      /** The member has a value that is older than this acknowledged write. */
      readonly kind: 'lost-write';
      readonly key: string;
      readonly member: string;
      readonly holds: Value;
      readonly write: Operation;
    }
  | {
      /** The member holds a value that no client can have written. */
      readonly kind: 'foreign-value';
      readonly key: string;
      readonly member: string;
      readonly holds: Value;
      /** The write that was reported as failed but whose value is present, if there is one. */
      readonly failed?: Operation | undefined;
    }
  | {
      /** Members hold different values, and no write of unknown outcome explains it. */
      readonly kind: 'members-differ';
      readonly key: string;
      readonly values: readonly { readonly member: string; readonly value: Value }[];
    };
