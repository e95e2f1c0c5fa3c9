import type { MemberRefused } from '@moult/member-probe';
import { EtcdRefused, grpcCodes } from '../client/refusal.js';

/** There is no leader, or it is stepping down. */
const transientCodes: ReadonlySet<number | null> = new Set([
  grpcCodes.unavailable,
  grpcCodes.deadlineExceeded,
  grpcCodes.failedPrecondition,
]);

/**
 * etcd sends these with the code for an unknown error, because its server returns errors that gRPC does not know.
 * https://github.com/etcd-io/etcd/blob/v3.6.11/server/etcdserver/api/v3rpc/util.go
 */
const transientWords = /too many requests|leader transfer took too long/i;

/** Whether a retry can succeed. A change may have been applied before the leader was lost, but every change here is idempotent. */
export function isTransient(refusal: MemberRefused): boolean {
  return (
    refusal instanceof EtcdRefused && (transientCodes.has(refusal.code) || transientWords.test(refusal.says))
  );
}
