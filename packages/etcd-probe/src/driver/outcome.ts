import type { MemberRefused } from '@moult/member-probe';
import { EtcdRefused, grpcCodes } from '../client/refusal.js';

/** The gRPC codes that mean that there is no leader, or that it is stepping down. */
const transientCodes: ReadonlySet<number | null> = new Set([
  grpcCodes.unavailable,
  grpcCodes.deadlineExceeded,
  grpcCodes.failedPrecondition,
]);

/**
 * Transient errors that etcd sends with the gRPC code "unknown", so they are matched by message.
 * https://github.com/etcd-io/etcd/blob/v3.6.11/server/etcdserver/api/v3rpc/util.go
 */
const transientWords = /too many requests|leader transfer took too long/i;

/** Whether a retry can succeed. A change may have been applied before the leader was lost, but every change here is idempotent. */
export function isTransient(refusal: MemberRefused): boolean {
  return (
    refusal instanceof EtcdRefused && (transientCodes.has(refusal.code) || transientWords.test(refusal.says))
  );
}
