export { type Address, type AddressRead, printAddress, readAddress } from './transport/address.js';
export {
  clientCache,
  memberRoute,
  type PasswordLogin,
  passwordLogin,
  secretOf,
  tlsRoute,
} from './client/access.js';
export { quoteForShell, runOnNode } from './client/run-on-node.js';
export { tryLogin } from './client/try-login.js';
export { type ClientLibrary, MemberSession } from './client/session.js';
export { type Dial, open, type Tls, type ConnectionOptions } from './transport/dial.js';
export { httpTransport, type HttpTransportOptions, connectionOptions } from './transport/http-transport.js';
export type { Transport, TransportAnswer, TransportRequest } from './transport/transport.js';
export {
  type Asked,
  type Heard,
  MemberRefused,
  MemberSilent,
  MemberUnreadable,
  reasonOf,
  type Silence,
  silenceOf,
} from './ask/errors.js';
export { linkedSignal, type LinkedSignal } from './ask/linked-signal.js';
export {
  aboutToSend,
  type CallOptions,
  downloadOptions,
  watchDownload,
  withinDeadline,
} from './ask/within-deadline.js';
export { memberDeadlineMs, travelMs } from './ask/member-deadline.js';
export { untilAborted } from './ask/until-aborted.js';
export { maxAnswerBytes, maxRefusalBytes, parseAnswer, textOf } from './ask/answer.js';
export { goDurationMs } from './ask/duration.js';
export { type ByteSink, receiveSnapshot, type SnapshotReceived, type Take } from './ask/receive-snapshot.js';
export { type AskedTwice, membersAskedTwice } from './health/asked-twice.js';
export type { AnyHealth, ClusterHealth, MemberHealth, MemberNumbers } from './health/health.js';
export {
  type Consensus,
  consensusAmong,
  leaderReasons,
  majorityVoters,
  type MemberView,
  progressReasons,
} from './health/consensus.js';
export { type ClusterFindings, judgeCluster } from './health/judge-cluster.js';
export {
  type Answered,
  answersOf,
  judgeReport,
  type Judging,
  type MemberReport,
  reportOf,
} from './health/judge-report.js';
export { mostFrequent } from './health/most-frequent.js';
export { printHealth } from './health/print.js';
export {
  type ClusterReason,
  clusterWords,
  describeBy,
  type MemberReason,
  memberWords,
  quorumReasons,
  type Words,
} from './health/reason.js';
export { snapshotInMemory } from './snapshot/in-memory.js';
export { saveSnapshot, type SnapshotRules } from './snapshot/save.js';
export { SnapshotDamaged } from './snapshot/encryption.js';
export { openSnapshot, readKeyLocation, snapshotFolder, type SnapshotStore } from './snapshot/store.js';
export type { StoredFile } from './snapshot/stored-file.js';
export { changesFrom, driverFrom } from './driver/driver-from.js';
export { toProblems } from './health/problems.js';
export { memberAnswer, sentinelState } from './driver/observe.js';
export type {
  Assessment,
  BackupVerdict,
  LeaderClaim,
  Leadership,
  MemberOperations,
  NotDone,
  Observer,
  QueriedMember,
  QueryLimits,
  RemovalGuard,
  RespondingMember,
} from './driver/operations.js';
export { Saves } from './driver/saves.js';
export {
  floorTable,
  rowAbout,
  type VersionFloor,
  type VersionRange,
  type VersionRow,
  type VersionStep,
  versionTable,
} from './version/rows.js';
export { compareVersions, readVersion, type Version } from './version/version.js';
export { contextOf, type DriverContext, type DriverLimits, type DriverOptions } from './driver/options.js';
export { findLeader, type LeaderFound } from './driver/find-leader.js';
export { atLeader, type LeaderRules, type Limits } from './driver/at-leader.js';
export { leaseEnded, outcomeOfError } from './driver/outcome.js';
export type { Bad, LookLimits, Probe, ProbeArguments, Wording, WritingClient } from './cli/probe.js';
export { type Writes, WriteTrial } from './cli/writes.js';
export { readPassword, readTls, tlsOptions } from './cli/access-options.js';
export { bad, readOptionFile } from './cli/settings.js';
export { runProgram } from './cli/program.js';
export { asProcess } from './cli/as-process.js';
export type { ProgramContext, TextOut } from './cli/program-context.js';
