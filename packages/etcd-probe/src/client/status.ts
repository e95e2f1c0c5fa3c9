import { type CallOptions, parseAnswer } from '@moult/member-probe';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';
import { count, id } from './wire.js';

/** A member's own status. etcd never forwards this request, so it describes the queried member. */
export interface MemberStatus {
  readonly clusterId: string;
  readonly memberId: string;
  readonly version: string;
  /** The member id of the leader that this member follows; null if it knows none. */
  readonly leaderId: string | null;
  readonly term: number;
  /** The index of the last entry in this member's Raft log, whether or not the member has applied it yet. */
  readonly raftIndex: number;
  readonly appliedIndex: number;
  /** The current revision of this member's key-value data. */
  readonly revision: number;
  readonly learner: boolean;
  /** etcd's own error messages: one per active alarm, and one if the member has no leader. */
  readonly errors: readonly string[];
  /** The size of its database file in bytes. */
  readonly dbBytes: number;
}

const status: z.ZodType<MemberStatus> = z
  .object({
    header: z.object({ cluster_id: id, member_id: id, revision: count }),
    version: z.string().min(1),
    leader: id,
    raftTerm: count,
    raftIndex: count,
    raftAppliedIndex: count,
    isLearner: z.boolean().default(false),
    errors: z.array(z.string()).default([]),
    dbSize: count,
  })
  .transform((read) => ({
    clusterId: read.header.cluster_id,
    memberId: read.header.member_id,
    version: read.version,
    leaderId: read.leader === '0' ? null : read.leader,
    term: read.raftTerm,
    raftIndex: read.raftIndex,
    appliedIndex: read.raftAppliedIndex,
    revision: read.header.revision,
    learner: read.isLearner,
    errors: read.errors.map((one) => one.trim()),
    dbBytes: read.dbSize,
  }));

/** The member's own status. */
export function readMemberStatus(caller: Caller, options: CallOptions): Promise<MemberStatus> {
  return askFor(caller, { ...options, path: '/v3/maintenance/status', body: {} }, status);
}

/** The member's server version, and the cluster version, which is that of the oldest member. */
export interface Versions {
  readonly server: string;
  readonly cluster: string;
}

const versions: z.ZodType<Versions> = z
  .object({ etcdserver: z.string().min(1), etcdcluster: z.string().min(1) })
  .transform(({ etcdserver, etcdcluster }) => ({ server: etcdserver, cluster: etcdcluster }));

/** Reads the server and cluster versions. `/version` needs no login. */
export function readMemberVersions(caller: Caller, options: CallOptions): Promise<Versions> {
  return askFor(caller, { ...options, path: '/version' }, versions);
}

/** The result of `/health`, for which the member performs a quorum read. */
export type HealthPage = { readonly kind: 'well' } | { readonly kind: 'unwell'; readonly because: string };

const health = z.object({ health: z.enum(['true', 'false']), reason: z.string().default('') });

/** Queries `/health`. Without a quorum, the request blocks for 1 s in 3.4 and 7 s in 3.5, according to etcd's source. */
export async function readMemberHealth(caller: Caller, options: CallOptions): Promise<HealthPage> {
  const answer = await ask(caller, { ...options, path: '/health', accept: [503] });
  const read = parseAnswer(answer, health);
  if (read.health === 'true') return { kind: 'well' };
  return {
    kind: 'unwell',
    because: read.reason === '' ? 'its /health endpoint reports it as unhealthy' : read.reason,
  };
}

/**
 * The result of `/livez`: whether the member can read its own data, with or without a quorum. 3.5.16 has the endpoint; 3.4.23 gives
 * `unsupported`. https://github.com/etcd-io/etcd/issues/16007
 */
export type Live = 'live' | 'not-live' | 'unsupported';

/** Queries `/livez`. `/readyz` is not used, because it does the same quorum read as `/health`. */
export async function readMemberLiveness(caller: Caller, options: CallOptions): Promise<Live> {
  const { status: code } = await ask(caller, { ...options, path: '/livez', accept: [404, 503] });
  if (code === 404) return 'unsupported';
  return code === 200 ? 'live' : 'not-live';
}

/** The member's backend quota in bytes, or null if its metrics lack it. Before 3.6, the status does not include it. */
export async function readMemberQuota(caller: Caller, options: CallOptions): Promise<number | null> {
  return quotaIn((await ask(caller, { ...options, path: '/metrics' })).text);
}

/** Reads the quota from a metrics page. A disabled quota is negative, and gives null. Pure. */
export function quotaIn(metrics: string): number | null {
  const bytes = Number(/^etcd_server_quota_backend_bytes (\S+)$/m.exec(metrics)?.[1]);
  return bytes > 0 ? bytes : null;
}
