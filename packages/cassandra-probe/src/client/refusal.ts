import { MemberRefused } from '@moult/member-probe';
import type { MemberRequest, RefusalCause } from '@moult/member-probe/internal';
import { z } from 'zod';

/** The error codes that Moult acts on. Source: section 8 of the specification of the native protocol v4. */
export const codes = {
  badCredentials: 0x0100,
  unavailable: 0x1000,
  syntax: 0x2000,
  unauthorized: 0x2100,
  invalid: 0x2200,
} as const;

/** A member's error response. */
export class CqlRefused extends MemberRefused {
  override readonly name: string = 'CqlRefused';
  readonly code: number;

  constructor(asked: MemberRequest, code: number, message: string) {
    super(asked, message);
    this.code = code;
  }

  override get heard(): RefusalCause | undefined {
    return this.code === codes.unauthorized || this.code === codes.badCredentials ? 'no-rights' : undefined;
  }

  /** A login needs a quorum of the replicas of system_auth. Its failure has the code of a wrong password, or of a missing permission. */
  override get lacksQuorum(): boolean {
    return this.says.includes('Cannot achieve consistency level');
  }
}

/** Whether an error is a member's response with this code. */
export function hasCode(error: unknown, code: number): boolean {
  return error instanceof CqlRefused && error.code === code;
}

/** Whether a member says that the password is wrong or the role cannot log in. Failures to read the role have the same code. */
export function isWrongLogin(error: unknown): boolean {
  return error instanceof CqlRefused && /password are incorrect|not permitted to log in/.test(error.message);
}

/** Whether a retry can succeed. Codes from `syntax` upwards are faults of the statement. */
export function isTransient(refusal: MemberRefused): boolean {
  return refusal instanceof CqlRefused && refusal.code < codes.syntax && refusal.heard === undefined;
}

const libraryError = z.object({
  name: z.string(),
  message: z.string(),
  code: z.unknown().optional(),
  innerErrors: z.record(z.string(), z.unknown()).optional(),
});

/** The member's response within an error of the client library; null if the member did not respond. */
export function refusalOf(asked: MemberRequest, error: unknown): CqlRefused | null {
  const { data } = libraryError.safeParse(error);
  if (data === undefined) return null;
  const { name, message, code, innerErrors } = data;
  if (innerErrors !== undefined) return refusalOf(asked, Object.values(innerErrors)[0]);
  if (name === 'ResponseError' && typeof code === 'number') return new CqlRefused(asked, code, message);
  if (name !== 'AuthenticationError') return null;
  // Detect an authentication error that is only temporary: Cassandra rejects even a correct password while too few replicas of system_auth
  // are up.
  const isUnavailable = /consistency level|timed out/i.test(message);
  return new CqlRefused(asked, isUnavailable ? codes.unavailable : codes.badCredentials, message);
}
