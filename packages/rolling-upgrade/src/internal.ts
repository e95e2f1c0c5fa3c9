export {
  type Deadlines,
  deadlinesOf,
  defaultSettings,
  settingsSchema,
  type Settings,
} from './model/settings.js';
export type { Image, NodeSpec, Release, StrategyName } from './model/release.js';
export type {
  ObservedCloud,
  ObservedGuard,
  ObservedGuest,
  ObservedInstance,
  Loss,
  ObservedMember,
  MemberSilence,
  MemberWork,
  Observation,
  ReplicaGroup,
  ServiceCrash,
  ObservedService,
  ObservedVolume,
  ObservedVolumeSnapshot,
} from './model/observation.js';
export type { ObservedDisks } from './model/disks.js';
export type { ServiceAlert } from './model/alert.js';
export type { UnsafeSetting } from './model/unsafe-setting.js';
export { describeDowntime, type Downtime } from './model/downtime.js';
export { listDowntime } from './plan/downtime.js';
export type { StateAtRisk } from './model/state-at-risk.js';
export type { ObservedAgent } from './model/agent.js';
export type { DataFinding, DataHealth } from './model/data-health.js';
export type { AbsenceLimit, DataRepair, DataRepairSchedule } from './model/data-repair.js';
export { listOutlasted } from './plan/catch-up.js';
export { isShort, toRebuildGroup, weakestGroup } from './model/groups.js';
export type { ImageCheck, ImageRequirement } from './model/image-check.js';
export type { KnownRoot, RootsQuery, ObservedRoots, ObservedRootTask } from './model/roots.js';
export {
  type DataStep,
  nodeOfSubject,
  type RootStep,
  type StepName,
  type Subject,
} from './model/step-name.js';
export { errorMessage } from './model/error-message.js';
export { isMajorityDown, markLostQuorum } from './model/lost-quorum.js';
export { quorumOf, toleranceOf } from './model/quorum.js';
export { formatNames } from './model/format-names.js';
export { clockText, dateText, dateTimeText, secondsText, spanText } from './model/time-text.js';
export type { Planned, PlanRequest } from './plan/plan-upgrade.js';
export { isPlannedChange } from './plan/order.js';
export type { Intent, Move, Plan } from './plan/plan.js';
export type { ObservationFocus, PendingUndo, ServiceCall } from './model/service-call.js';
export type { Refusal } from './plan/refusal.js';
export { credentialsWarnings, describeDisk, scarceDisks, warningsOf } from './plan/warnings.js';
export { hasLeader, isDescribed, isUnproved, minBakeMsOf } from './plan/traits.js';
export type { Ruling, DowngradeQuery } from './plan/service-rules.js';
export type { Effect, Result } from './journal/effect.js';
export { type Entry, entrySchema, type Fact } from './journal/fact.js';
export type { Verdict } from './journal/verdict.js';
export {
  type Halt,
  type HaltCause,
  haltCause,
  isDescriptionMistake,
  isMemberFailure,
} from './journal/halt.js';
export type { GateName } from './model/gate-name.js';
export type { Wait } from './decide/decision.js';
export { replay } from './journal/advance.js';
export { guardFound } from './journal/guard-left.js';
export { rootOf } from './plan/root-volumes.js';
export { hasPassed, nothingYet, type Phase, type Progress } from './journal/progress.js';
export { parseEntry, type Journal } from './journal/journal.js';
export type { Held, Lease, LeaseAnswer } from './journal/lease.js';
export { findCatchUpRisk, findInvalidDeadline } from './decide/raise-deadlines.js';
export {
  findInvalidMemberMs,
  findMemberMs,
  isQueryTimeout,
  maxRaisedMemberMs,
} from './decide/raise-member-timeout.js';
export { type AbortWait, findAbortWait } from './decide/abort-wait.js';
export type { Ask, DeadlineRequest, MemberTimeoutRequest } from './perform/request.js';
export {
  describeStall,
  excuseLagBehindStall,
  listStalledNodes,
  type StalledNode,
} from './model/stalled-volumes.js';
export type { ObservationPorts } from './perform/gather.js';
export type { CheckEvent, CheckResult, RunningCheck } from './perform/check.js';
export type { CheckPoint, PlannedCheck } from './model/check.js';
export type { Outcome } from './perform/outcome.js';
export type { RunEnd, RunEvent, StopSignal } from './perform/events.js';
export type { Call } from './perform/call.js';
export type {
  Attachments,
  Clock,
  EffectOf,
  Observer,
  Guests,
  Machines,
  Restarts,
  ScalingGroup,
} from './perform/ports.js';
export { dataLossOf } from './plan/data-loss.js';
export { type NodeTarget, nodeTargetSchema } from './model/node-targets.js';
export type { Diagnosis } from './plan/diagnosis.js';
export type { Selection } from './plan/repair.js';
export { describeProblems, listProblems } from './model/list-problems.js';
export type { MemberProblem, ProblemKind, Remedy } from './model/problem.js';
export type { VolumeStall } from './model/mounted-volume.js';
export { awaitsStart, selectBlockingNodes } from './decide/failed-members.js';
export {
  confirmFailureMs,
  describeFailures,
  FailureWatch,
  listFailures,
  type MemberFailure,
} from './model/failures.js';
export type { ObservedUnits, RestartOptions } from './model/in-place.js';
export { keepsInstances } from './model/release.js';
export type { GroupEffect } from './journal/effect.js';
export { listCurrentNodes, nameLatestMember } from './journal/successors.js';
export {
  countSurplus,
  type GroupInstance,
  groupProcesses,
  isLeaving,
  type ObservedScalingGroup,
} from './model/scaling-group.js';
