import { MemberRefused } from '@moult/member-probe';
import type { MemberRequest, RefusalCause } from '@moult/member-probe/internal';

/** An error response from a Consul agent. */
export class ConsulRefused extends MemberRefused {
  override readonly name = 'ConsulRefused';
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
