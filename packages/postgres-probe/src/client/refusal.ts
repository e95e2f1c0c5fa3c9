import { type Asked, type Heard, MemberRefused } from '@moult/member-probe';

/** PostgreSQL answered, and the answer is an error. Codes: https://www.postgresql.org/docs/current/errcodes-appendix.html */
export class PostgresRefused extends MemberRefused {
  override readonly name = 'PostgresRefused';
  /** SQLSTATE, five characters. */
  readonly code: string;

  constructor(asked: Asked, code: string, says: string) {
    super(asked, says);
    this.code = code;
  }

  /** Class 28 is a login that failed; 42501 is a right that is missing. */
  override get heard(): Heard | undefined {
    return this.code.startsWith('28') || this.code === '42501' ? 'no-rights' : undefined;
  }
}

/** Patroni answered, and the answer is no. */
export class PatroniRefused extends MemberRefused {
  override readonly name = 'PatroniRefused';
  /** HTTP's. */
  readonly status: number;

  constructor(asked: Asked, status: number, says: string) {
    super(asked, says, String(status));
    this.status = status;
  }

  override get heard(): Heard | undefined {
    return this.status === 401 || this.status === 403 ? 'no-rights' : undefined;
  }
}
