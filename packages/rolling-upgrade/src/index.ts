export {
  type Deadlines,
  deadlinesOf,
  defaultSettings,
  settingsSchema,
  type Settings,
} from './model/settings.js';
export {
  imageSchema,
  nodeSchema,
  releaseSchema,
  type Image,
  type NodeSpec,
  type Release,
  type StrategyName,
} from './model/release.js';
export type {
  CloudSeen,
  GuardSeen,
  GuestSeen,
  InstanceSeen,
  Instant,
  Loss,
  MemberAnswer,
  DiskSeen,
  DisksSeen,
  MemberSeen,
  MemberSilence,
  MemberWork,
  Observation,
  ReplicaGroup,
  ServiceCrash,
  ServiceSeen,
  VolumeSeen,
  VolumeSnapshotSeen,
} from './model/observation.js';
export type { UnsafeSetting } from './model/unsafe-setting.js';
export { describeDowntime, type Downtime } from './model/downtime.js';
export { listDowntime } from './plan/downtime.js';
export type { StateAtRisk } from './model/state-at-risk.js';
export type { AgentSeen } from './model/agent.js';
export type { AbsenceLimit, DataRepair, DataRepairSchedule } from './model/data-repair.js';
export { listOutlasted } from './plan/catch-up.js';
export { isShort, toRebuildGroup, weakestGroup } from './model/groups.js';
export type { ImageCheck, ImageRequirement } from './model/image-check.js';
export type { AttachedRoot, KnownRoot, RootsAsked, RootsSeen, RootTaskSeen } from './model/roots.js';
export {
  type DataStep,
  nodeOfSubject,
  type RootStep,
  type StepName,
  type Subject,
} from './model/step-name.js';
export { errorMessage } from './model/error-message.js';
export { quorumOf, toleranceOf } from './model/quorum.js';
export { formatNames } from './model/format-names.js';
export { clockText, dateText, dateTimeText, secondsText, spanText } from './model/time-text.js';

export { planUpgrade, type Planned, type PlanRequest } from './plan/plan-upgrade.js';
export { isPlannedChange } from './plan/order.js';
export type { Conversion, Intent, Move, NodeBefore, Place, Plan, ServiceTraits } from './plan/plan.js';
export type { CallPoint, LookFocus, PendingUndo, ServiceCall } from './model/service-call.js';
export { describeRefusal, type Refusal } from './plan/refusal.js';
export { credentialsWarnings, scarceDisks, warningsOf } from './plan/warnings.js';
export { hasLeader, isDescribed, isUnproved, minBakeMsOf } from './plan/traits.js';
export { printPlan } from './plan/print.js';
export { parsePlan, planToJson, UnreadableDocument } from './plan/json.js';
export type { Ruling, ServiceRules, WayBack } from './plan/service-rules.js';

export type { Effect, Result, RootSource } from './journal/effect.js';
export { type Entry, entrySchema, type Fact } from './journal/fact.js';
export { type Halt, type HaltCause, haltCause, type NextCommand } from './journal/halt.js';
export type { GateName } from './model/gate-name.js';
export type { Evidence, Verdict } from './journal/verdict.js';
export { advance, replay } from './journal/advance.js';
export { guardFound, guardLeft } from './journal/guard-left.js';
export { rootOf } from './plan/root-volumes.js';
export { hasPassed } from './journal/progress.js';
export { knownRoots } from './journal/known-roots.js';
export { IllegalFact } from './journal/illegal-fact.js';
export type { RootProgress } from './journal/root-progress.js';
export {
  type CheckState,
  nothingYet,
  type Phase,
  type Progress,
  type Stage,
  type StepState,
  type SubjectProgress,
} from './journal/progress.js';
export { parseEntry, type Journal } from './journal/journal.js';
export type { Held, Lease, LeaseAnswer } from './journal/lease.js';

export { countNodesAfter } from './decide/membership.js';
export { decide, type DecideInput } from './decide/decide.js';
export type { Decided, Decision, Streak, Wait, Watch } from './decide/decision.js';
export { findCatchUpRisk, findInvalidDeadline } from './decide/raise-deadlines.js';
export {
  findInvalidMemberMs,
  findMemberMs,
  isQueryTimeout,
  maxRaisedMemberMs,
} from './decide/raise-member-timeout.js';
export { type AbortWait, findAbortWait } from './decide/abort-wait.js';
export type { StopWish } from './decide/active.js';

export { run } from './perform/run.js';
export type { RunRequest } from './perform/run-request.js';
export {
  ask,
  type Ask,
  type Asked,
  type DeadlineRequest,
  type MemberTimeoutRequest,
} from './perform/request.js';
export { gather, type LookPorts } from './perform/gather.js';
export type { Check, CheckEvent, CheckResult, RunningCheck } from './perform/check.js';
export type { CheckId, CheckPoint, PausingCheck, PlannedCheck } from './model/check.js';
export { done, type Outcome } from './perform/outcome.js';
export type { RunEnd, RunEvent, StopSignal } from './perform/events.js';
export type { Call } from './perform/call.js';
export type {
  Attachments,
  Clock,
  EffectOf,
  Observer,
  Guests,
  Machines,
  Ports,
  Roots,
} from './perform/ports.js';
export type { ServiceDriver } from './perform/service-driver.js';
export { type DataLoss, dataLossOf } from './plan/data-loss.js';
export { type NodeTarget, nodeTargetSchema } from './model/node-targets.js';
export { diagnose, type Diagnosis, type NextRepair } from './plan/diagnosis.js';
export type { Selection } from './plan/repair.js';
export { describeProblems, listProblems } from './model/list-problems.js';
export type { MemberProblem, ProblemKind, Remedy } from './model/problem.js';
