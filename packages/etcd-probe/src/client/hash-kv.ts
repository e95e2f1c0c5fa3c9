import { aboutToSend, type CallOptions, MemberUnreadable } from '@moult/member-probe';
import { runWithinDeadline, type Caller } from './ask.js';
import { fieldsOf, varintField } from './protobuf.js';
import { EtcdRefused, grpcCodes } from './refusal.js';

/** A hash over all keys, values and revisions up to one revision. Equal on members with the same data. */
export interface HashRead {
  readonly kind: 'read';
  readonly revision: number;
  /** The revision of the last compaction. Two hashes are comparable only if this is equal too. */
  readonly compactRevision: number;
  readonly hash: number;
}

/** A member's hash, or the reason why it has none for this revision. */
export type HashKv = HashRead | { readonly kind: 'compacted' } | { readonly kind: 'not-there-yet' };

const path = '/etcdserverpb.Maintenance/HashKV';

/**
 * Reads a member's hash over gRPC. The JSON gateway of 3.4 maps Hash and HashKV to one path and serves Hash, which includes member-specific
 * data. Field numbers: https://github.com/etcd-io/etcd/blob/main/api/etcdserverpb/rpc.proto
 */
export function hashKv(caller: Caller, revision: number, options: CallOptions): Promise<HashKv> {
  return runWithinDeadline(caller, { ...options, path }, (signal, asked) => {
    const send = async (headers: Readonly<Record<string, string>>): Promise<HashKv> => {
      aboutToSend(options);
      const message = varintField(1, revision);
      const { status, says, message: body } = await caller.transport.grpc({ path, headers, message, signal });
      if (status === grpcCodes.outOfRange) {
        return says.includes('compacted') ? { kind: 'compacted' } : { kind: 'not-there-yet' };
      }
      if (status !== 0) throw new EtcdRefused(asked, status, says);
      const fields = fieldsOf(body);
      if (fields === null) throw new MemberUnreadable(asked, 'it is not a protobuf message');
      const hash = fields.get(2);
      if (hash === undefined) throw new MemberUnreadable(asked, 'a hash is missing');
      // Varints are unsigned on the wire, so -1 ("never compacted") arrives as the largest 64-bit number.
      return {
        kind: 'read',
        revision,
        hash: Number(hash),
        compactRevision: Number(BigInt.asIntN(64, fields.get(3) ?? 0n)),
      };
    };
    return caller.login === null
      ? send({})
      : caller.login.with(caller.transport, signal, (token) => send(token === '' ? {} : { token }));
  });
}
