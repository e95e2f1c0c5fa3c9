export { type Address, type AddressRead, printAddress } from './transport/address.js';
export {
  clientCache,
  resolveMemberRoute,
  readPasswordLogin,
  readSecret,
  resolveTlsRoute,
} from './client/access.js';
export { certificatesIn } from './certificates/pem.js';
export { chooseDatabaseGrant, monitoringGrant, readDatabasePrefix } from './client/database-grant.js';
export { quoteForShell, runOnNode } from './client/run-on-node.js';
export { tryLogin } from './client/try-login.js';
export { MemberSession } from './client/session.js';
export { type Dial, open, type Tls, type ConnectionOptions } from './transport/dial.js';
export { type HttpTransportOptions, connectionOptions } from './transport/http-transport.js';
export type { Transport, TransportAnswer, TransportRequest } from './transport/transport.js';
export { type MemberRequest, type RefusalCause, reasonOf, type Silence, silenceOf } from './ask/errors.js';
export { linkedSignal } from './ask/linked-signal.js';
export { downloadOptions, watchDownload } from './ask/within-deadline.js';
export { defaultMemberMs, memberDeadlineMs, travelMs } from './ask/member-deadline.js';
export { awaitUnlessAborted } from './ask/until-aborted.js';
export { maxAnswerBytes, maxRefusalBytes } from './ask/answer.js';
export { goDurationMs } from './ask/duration.js';
export { type ByteSink, receiveSnapshot, type SnapshotReceived } from './ask/receive-snapshot.js';
export { type LogPosition, queryInOrder, requeryLagging } from './health/requery-lagging.js';
export { type DuplicateMember, membersAskedTwice } from './health/asked-twice.js';
export type { ClusterHealth, MemberHealth, MemberNumbers } from './health/health.js';
export { type Consensus, majorityVoters } from './health/consensus.js';
export { judgeCluster } from './health/judge-cluster.js';
export { judgeReport, type MemberReport, reportOf } from './health/judge-report.js';
export { mostFrequent } from './health/most-frequent.js';
export { printHealth } from './health/print.js';
export {
  type ClusterReason,
  clusterWords,
  describeBy,
  type MemberReason,
  memberWords,
  type Descriptions,
} from './health/reason.js';
export { snapshotInMemory } from './snapshot/in-memory.js';
export { saveSnapshot } from './snapshot/save.js';
export { SnapshotDamaged } from './snapshot/encryption.js';
export { openSnapshot, readKeyLocation, snapshotFolder, type SnapshotStore } from './snapshot/store.js';
export type { StoredFile } from './snapshot/stored-file.js';
export { changesFrom } from './driver/driver-from.js';
export { toProblems } from './health/problems.js';
export { memberAnswer } from './driver/observe.js';
export type { LeaderClaim, Leadership, NotDone, QueriedMember, QueryLimits } from './driver/operations.js';
export { Saves } from './driver/saves.js';
export {
  floorTable,
  rowAbout,
  type VersionFloor,
  type VersionRow,
  type VersionStep,
  versionTable,
} from './version/rows.js';
export { compareVersions, type Version } from './version/version.js';
export type { DriverContext, DriverOptions } from './driver/options.js';
export { findLeader, type LeaderFound } from './driver/find-leader.js';
export { runAtLeader, type Limits } from './driver/at-leader.js';
export { leaseEnded, outcomeOfError } from './driver/outcome.js';
export type { Bad, ProbeArguments, WritingClient } from './cli/probe.js';
export { type Writes, WriteTrial } from './cli/writes.js';
export { readPassword, readTls, tlsOptions } from './cli/access-options.js';
export { bad, readOptionFile } from './cli/settings.js';
export { runAsProcess } from './cli/as-process.js';
export type { ProgramContext } from './cli/program-context.js';
