import { MemberRefused } from '@moult/member-probe';
import type { MemberRequest, RefusalCause } from '@moult/member-probe/internal';

/** An error response from PostgreSQL. Codes: https://www.postgresql.org/docs/current/errcodes-appendix.html */
export class PostgresRefused extends MemberRefused {
  override readonly name = 'PostgresRefused';
  /** SQLSTATE, five characters. */
  readonly code: string;

  constructor(asked: MemberRequest, code: string, says: string) {
    super(asked, says);
    this.code = code;
  }

  /** SQLSTATE class 28 is failed authentication, and 42501 is a missing privilege. */
  override get heard(): RefusalCause | undefined {
    return this.code.startsWith('28') || this.code === '42501' ? 'no-rights' : undefined;
  }
}

/** An error response from Patroni's REST API. */
export class PatroniRefused extends MemberRefused {
  override readonly name = 'PatroniRefused';
  /** The HTTP status code. */
  readonly status: number;

  constructor(asked: MemberRequest, status: number, says: string) {
    super(asked, says, String(status));
    this.status = status;
  }

  override get heard(): RefusalCause | undefined {
    return this.status === 401 || this.status === 403 ? 'no-rights' : undefined;
  }
}
