import { MemberRefused } from '@moult/member-probe';
import type { MemberRequest, RefusalCause } from '@moult/member-probe/internal';

/** The error codes that Moult acts on: https://www.mongodb.com/docs/manual/reference/error-codes/ */
export const codes = {
  unauthorized: 13,
  authenticationFailed: 18,
  noReplicationEnabled: 76,
  roleExists: 51_002,
  userExists: 51_003,
} as const;

/** Errors of an election or a shutdown, and of secondaries that have not caught up yet. */
const transientCodes = new Set([50, 64, 91, 95, 117, 189, 262, 10_107, 11_600, 11_602, 13_435, 13_436]);

/** A member's error response. */
export class MongoRefused extends MemberRefused {
  override readonly name: string = 'MongoRefused';
  readonly code: number;

  constructor(asked: MemberRequest, code: number, message: string) {
    super(asked, message);
    this.code = code;
  }

  override get heard(): RefusalCause | undefined {
    return this.code === codes.unauthorized || this.code === codes.authenticationFailed
      ? 'no-rights'
      : undefined;
  }
}

/** Whether an error is a member's response with this code. */
export function hasCode(error: unknown, code: number): boolean {
  return error instanceof MongoRefused && error.code === code;
}

/** Whether a retry can succeed. */
export function isTransient(refusal: MemberRefused): boolean {
  return refusal instanceof MongoRefused && transientCodes.has(refusal.code);
}
