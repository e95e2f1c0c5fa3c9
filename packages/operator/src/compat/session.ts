// The session as programs have used it: its fields held the steps around Terraform, which are now arguments. These wrappers pass them on.
import type { ExitCode } from '@moult/service';
import { type BackupDialog, manageBackups } from '../backup/backup.js';
import { parseBackupCommand } from '../backup/backup-request.js';
import { upgradeWithBackup } from '../backup/release-backup.js';
import * as creation from '../provisioned/commands/create.js';
import * as operate from '../provisioned/commands/operate.js';
import * as provisioned from '../provisioned/rollout/provisioned-cluster.js';
import type * as current from '../provisioned/session/cluster-session.js';
import * as opening from '../provisioned/session/open-session.js';
import type { StackRequest } from '../provisioned/stack/stack-request.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';

type Steps = Pick<
  StackRequest,
  'afterApply' | 'beforeApply' | 'beforeRollout' | 'hasShownPlan' | 'onResized'
>;

/** The context of a command. Only `create`, `plan`, `upgrade`, `rollback` and `readProvisioned` read the fields that it adds. */
export interface ClusterSession extends current.ClusterSession, Pick<StackRequest, 'resize'> {
  readonly beforeApply?: NonNullable<Steps['beforeApply']>;
  readonly afterApply?: NonNullable<Steps['afterApply']>;
  readonly beforeRollout?: NonNullable<Steps['beforeRollout']>;
  readonly onResized?: NonNullable<Steps['onResized']>;
  readonly hasShownPlan?: boolean;
  /** Set if Terraform must leave the size, type and IOPS of existing data volumes as they are. */
  readonly keepsVolumes?: true;
  /** It has no effect, because a rotation is recognized by its command. */
  readonly renewal?: 'here';
}

function toStackRequest(session: ClusterSession): StackRequest {
  const { beforeApply, afterApply, beforeRollout, onResized, hasShownPlan, resize, keepsVolumes } = session;
  const volumes = keepsVolumes === true ? 'kept' : undefined;
  return { beforeApply, afterApply, beforeRollout, onResized, hasShownPlan, resize, volumes };
}

/** Opens a session on one cluster. */
export const openSession: (options: opening.SessionOptions) => Promise<ClusterSession & AsyncDisposable> =
  opening.openSession;

/** Creates or repairs the cluster. It resumes an interrupted creation. */
export function create(
  session: ClusterSession,
  answer?: (created: creation.Created) => void,
  cautions?: readonly string[],
): Promise<ExitCode> {
  return creation.create(session, answer, cautions, toStackRequest(session));
}

/** Prints what an upgrade to the session's release would do. Returns 2 if there are changes. */
export function plan(session: ClusterSession, answer: (plan: unknown) => void): Promise<ExitCode> {
  return operate.plan(session, answer, toStackRequest(session));
}

/** Upgrades the cluster to the session's release, or resumes an upgrade. */
export function upgrade(session: ClusterSession): Promise<ExitCode> {
  return upgradeWithBackup(session, toStackRequest(session));
}

/** Rolls the cluster back to the image that its last run started from, or to the previous release. */
export function rollback(
  session: ClusterSession,
  ask?: Confirm,
  to?: 'previous-image' | 'previous-release',
): Promise<ExitCode> {
  return operate.rollback(session, ask, to, toStackRequest(session));
}

/** Reads the last run, Terraform's state and the instances. */
export function readProvisioned(
  session: ClusterSession,
  options: provisioned.ProvisionedOptions = {},
): Promise<provisioned.ProvisionedCluster> {
  return provisioned.readProvisioned(session, { request: toStackRequest(session), ...options });
}

/** Takes a backup, lists the backups, or deletes one, according to the operands of the command line. */
export async function backup(
  session: ClusterSession,
  request: BackupDialog & { readonly operands: readonly string[]; readonly keepDays: string | undefined },
): Promise<ExitCode> {
  return manageBackups(session, parseBackupCommand(request.operands, request.keepDays), request);
}
