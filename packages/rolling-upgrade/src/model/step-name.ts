/** The steps a node's replacement is made of, in the order `swap` takes them. */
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

/** Steps that only `replace-root-volume` takes, beside those it shares. */
const rootSteps = ['snapshot-root', 'replace-root', 'complete-snapshot'] as const;

/** A step that only `replace-root-volume` takes. */
export type RootStep = (typeof rootSteps)[number];

/** Steps that only a run takes whose data has to be converted for another version. They belong to the cluster. */
const dataSteps = ['check-data', 'convert-data', 'copy-data', 'restore-data'] as const;

/** A step that only a run takes whose data has to be converted. */
export type DataStep = (typeof dataSteps)[number];

/** A step that plans of the first release know nothing of. */
export type LaterStep = RootStep | DataStep | 'rebuild-member';

/** Steps of the run as a whole: they belong to the cluster, not to a node. */
const clusterSteps = ['set-guard', 'remove-unused', 'restore-guard'] as const;

/** The smallest journaled unit. */
export type StepName = (typeof nodeSteps)[number] | (typeof clusterSteps)[number] | LaterStep;

/** Every step name, for schemas. */
export const stepNames: readonly StepName[] = [
  ...clusterSteps,
  ...nodeSteps,
  ...rootSteps,
  ...dataSteps,
  'rebuild-member',
];

/** Who a step belongs to: a node's name, or one of the two ends of the run, which no node may be called. */
export type Subject = string;

/** The steps before the first node. The dot keeps it apart from every legal node name. */
export const opening: Subject = 'cluster.opening';

/** The steps after the last node. */
export const closing: Subject = 'cluster.closing';
