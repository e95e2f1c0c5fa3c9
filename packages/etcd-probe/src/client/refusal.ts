import { MemberRefused } from '@moult/member-probe';
import type { MemberRequest, RefusalCause } from '@moult/member-probe/internal';
import { tryParseJson } from '@moult/service';
import { z } from 'zod';

/** gRPC status codes. https://grpc.io/docs/guides/status-codes/ */
export const grpcCodes = {
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  unavailable: 14,
  unauthenticated: 16,
} as const;

// The schema of etcd's JSON error body. It uses the field `message`, because 3.4 sends both `error` and `message`, but 3.5 only `message`.
const refusal = z.object({ code: z.number().int(), message: z.string() });

/** An error response from an etcd member. */
export class EtcdRefused extends MemberRefused {
  override readonly name = 'EtcdRefused';
  /** The gRPC status code, which etcd also includes in JSON errors. Null for plain-text responses. */
  readonly code: number | null;

  constructor(asked: MemberRequest, code: number | null, says: string) {
    super(asked, says);
    this.code = code;
  }

  override get heard(): RefusalCause | undefined {
    if (/not supported for learner/.test(this.says)) return 'learner';
    const isOfRights = this.code === grpcCodes.permissionDenied || this.code === grpcCodes.unauthenticated;
    // With authentication enabled, etcd reports a missing login as an invalid argument.
    return isOfRights || /user name is empty|authentication failed/.test(this.says) ? 'no-rights' : undefined;
  }
}

/** Parses an error response: etcd's JSON, or else the HTTP status and the text. */
export function readRefusal(asked: MemberRequest, text: string, status: number): EtcdRefused {
  const read = refusal.safeParse(tryParseJson(text));
  if (read.success) return new EtcdRefused(asked, read.data.code, read.data.message);
  // The gateway of 3.4 responds to an unknown path with a plain-text "Not Found".
  const code = status === 404 ? grpcCodes.notFound : null;
  return new EtcdRefused(asked, code, `${String(status)} ${text.trim()}`);
}

/** Whether an error means that the member does not implement the call, in any etcd version. */
export function isUnknownCall(error: unknown): boolean {
  return (
    error instanceof EtcdRefused &&
    (error.code === grpcCodes.unimplemented ||
      (error.code === grpcCodes.notFound && /not found$/i.test(error.says)))
  );
}
