import { type CallPoint, callPoints } from './service-call.js';

/** The steps of a node's replacement, in the order of the strategy `swap`. */
const nodeSteps = [
  'launch',
  'test-replacement',
  'save-snapshot',
  'hand-over',
  'take-down',
  'detach-volume',
  'move-address',
  'snapshot-volume',
  'attach-volume',
  'mount-volume',
  'start-service',
  'prove',
  'retire-old',
] as const;

/** The additional steps of `replace-root-volume`. */
const rootSteps = ['snapshot-root', 'replace-root', 'complete-snapshot'] as const;

/** A step that only `replace-root-volume` takes. */
export type RootStep = (typeof rootSteps)[number];

/** The additional steps of `restart`. */
const restartSteps = ['run-script', 'reboot', 'finish-restart'] as const;

/** The additional steps of `group`. An abort takes the last four. */
const groupSteps = [
  'enter-standby',
  'identify-successor',
  'withdraw-member',
  'terminate-successor',
  'remove-peer',
  'exit-standby',
] as const;

/** The cluster-wide steps that convert the data for another version. */
const dataSteps = ['check-data', 'convert-data', 'copy-data', 'restore-data'] as const;

/** A step of a data conversion. */
export type DataStep = (typeof dataSteps)[number];

/** The steps that change a cluster's members. */
const memberSteps = [
  'rebuild-member',
  'add-member',
  'promote-member',
  'remove-member',
  'finish-resize',
] as const;

/** A step that was added after the plan format was first published, so stored plans may lack its deadline. */
export type LaterStep =
  | RootStep
  | DataStep
  | CallPoint
  | 'undo-calls'
  | (typeof memberSteps)[number]
  | (typeof restartSteps)[number]
  | (typeof groupSteps)[number];

/** The steps that apply to the whole cluster. */
const clusterSteps = ['set-guard', 'remove-unused', 'restore-guard'] as const;

/** The name of a step, the smallest unit of work that the journal records. */
export type StepName = (typeof nodeSteps)[number] | (typeof clusterSteps)[number] | LaterStep;

/** Every step name, for schemas. */
export const stepNames: readonly StepName[] = [
  ...clusterSteps,
  ...nodeSteps,
  ...rootSteps,
  ...restartSteps,
  ...groupSteps,
  ...dataSteps,
  ...memberSteps,
  ...callPoints,
  'undo-calls',
];

/** The owner of a step: a node's name, or the reserved name of the run's opening or closing phase. */
export type Subject = string;

/** The subject of the steps before the first node. No node may use this name. */
export const opening: Subject = 'cluster.opening';

/** The subject of the steps after the last node. */
export const closing: Subject = 'cluster.closing';

/** The node that a step belongs to; null for the cluster-wide steps before the first node and after the last. */
export function nodeOfSubject(subject: Subject): string | null {
  return subject === opening || subject === closing ? null : subject;
}
