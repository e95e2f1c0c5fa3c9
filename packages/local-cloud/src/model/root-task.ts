/** The supported states of a root volume replacement task: https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/replace-root.html */
export type RootTaskState =
  | 'pending'
  | 'in-progress'
  | 'failing'
  | 'succeeded'
  | 'failed'
  | 'failed-detached';

/** The replacement of an instance's root volume. */
export interface RootTask {
  readonly id: string;
  readonly instanceId: string;
  readonly state: RootTaskState;
  /** The start time in milliseconds since the epoch. */
  readonly startTime: number;
  readonly completeTime?: number;
  readonly imageId?: string;
  readonly snapshotId?: string;
  readonly deletesReplaced: boolean;
}
