import { CommandFailed } from '@moult/service';
import type { RehearsedChange } from '../../definition/rehearsal-record.js';
import { digestOf } from '../../definition/resolved.js';
import type { ImageChange } from '../../definition/verified-upgrade.js';
import { createDecline } from '../../messages/outcome.js';
import {
  announceBackup,
  type BackupChoice,
  type BackupNeed,
  chooseBackup,
  warnInPrompt,
} from '../../rollout/backup-choice.js';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import type { PlanResult } from '../../rollout/plan.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import {
  findRehearsalStatus,
  findVerifiedStatus,
  type RehearsalStatus,
  type unknownStart,
} from './rehearsal-gate.js';
import { ignoreMovedSsh, type PlanBasis, readSavedPlan, refuseStalePlan, savePlan } from './saved-plan.js';

/** The change from the definition that an environment runs to that of the working tree. Provisioned and adopted clusters implement it. */
export interface Change {
  readonly cluster: Pick<DefinedCluster, 'environment' | 'hints' | 'home' | 'requireRehearsal' | 'service'>;
  readonly say: (line: string) => void;
  /** The inputs of the plan when the change was read, for detecting a stale plan. */
  readonly basis: PlanBasis;
  /** Whether an unfinished run is already rolling out this definition, so that `apply` resumes it. */
  readonly isResume: boolean;
  /** The digest of an approved plan for this definition whose rollout has not ended. */
  readonly unfinishedPlan?: string | undefined;
  /** The upgrade that needs a rehearsal. Null for a creation, a repair, a resume, or a change that keeps the instances. */
  readonly upgrade: RehearsedChange | typeof unknownStart | null;
  /** Rejects if an unfinished operation refuses the change. Omit if `execute` or `plan` does that. */
  admit?(): Promise<void>;
  /** Prints the plan, and changes nothing. */
  plan(): Promise<PlanResult>;
  /** The images and versions that `plan` has found, if another cluster's verified upgrade can count as the rehearsal. */
  findImageChange?(): ImageChange | null;
  /** Reads whether a backup must precede the change. Call it after `plan`, which refuses a change that is impossible. */
  readBackupNeed(): Promise<BackupNeed>;
  /** Makes the change. Before it changes anything, it must call `verify` with the plan's current inputs, which refuses a stale plan. */
  apply(approval: {
    readonly verify: (now: PlanBasis) => void;
    /** A digest of the approved plan's inputs. */
    readonly approved: string;
    readonly override?: string | undefined;
    /** Whether to store a backup after `verify` has passed, and before any node is replaced. */
    readonly backup?: boolean;
    /** The operator's own choice, for a need that shows only once the members can be reached. */
    readonly requestedBackup?: boolean | undefined;
  }): Promise<void>;
  /**
   * Called instead of `apply` if the plan is empty. It completes any final steps that a killed command left undone, such as enabling
   * authentication.
   */
  finish(): Promise<void>;
}

/** The options of `plan`. */
export interface PlanOptions {
  readonly out?: string | undefined;
  /** The path of a rehearsal record. */
  readonly rehearsal?: string | undefined;
}

/** The options of `apply`. */
export interface ApplyOptions {
  /** The path of a saved plan, or the inputs of a plan. Either counts as approval. */
  readonly saved?: PlanBasis | string | undefined;
  readonly rehearsal?: string | undefined;
  /** The reason for applying an upgrade without a rehearsal. */
  readonly skipRehearsal?: string | undefined;
  /** Whether to store a backup before any node is replaced. Default: only if `rollback` cannot undo the change. */
  readonly backup?: boolean | undefined;
  readonly confirm: Confirm;
}

/** Prints a change and whether it was rehearsed, and saves the plan if asked to. */
export async function planChange(change: Change, { out, rehearsal }: PlanOptions): Promise<PlanResult> {
  const status = await readRehearsalStatus(change, rehearsal);
  const plan = await change.plan();
  if (plan.hasChanges) {
    sayStatus(change, await considerVerifiedUpgrade(change, status, rehearsal));
    announceBackup(change.say, chooseBackup(await change.readBackupNeed(), undefined));
  }
  if (out !== undefined) {
    await savePlan(out, change.basis, plan.document);
    change.say(`saved to ${out}`);
  }
  return plan;
}

/** Prints the plan, obtains approval from a prompt or a saved plan, and applies it. */
export async function applyChange(change: Change, options: ApplyOptions): Promise<void> {
  const { cluster, say, basis, isResume } = change;
  const next = cluster.hints.other('plan');
  if (options.skipRehearsal?.trim() === '')
    throw CommandFailed.ofInput('--skip-rehearsal needs a reason, which is recorded in the journal.');
  await change.admit?.();
  const planned = await readApprovedBasis(options.saved, basis);
  const approved = digestOf(planned);
  // When an interrupted apply of this same plan resumes, its own changes to the state and the instances do not make the plan stale.
  const own =
    isResume || change.unfinishedPlan === approved
      ? { state: planned.state, instances: planned.instances }
      : {};
  refuseStalePlan(planned, { ...ignoreMovedSsh(planned, basis), ...own }, next);
  const status = await readRehearsalStatus(change, options.rehearsal);
  if (isResume) say('an unfinished run is applying this definition, and will be resumed');
  else if (!(await change.plan()).hasChanges) return change.finish();
  const evidence = await considerVerifiedUpgrade(change, status, options.rehearsal);
  const override = admit(change, evidence, options.skipRehearsal);
  const need = await change.readBackupNeed();
  const choice = chooseBackup(need, options.backup);
  announceBackup(say, choice);
  if (options.saved === undefined && !(await options.confirm(buildPrompt(change, need, choice))))
    throw createDecline();
  const backup = choice.kind === 'taken';
  return change.apply({
    verify: (now) => refuseStalePlan(basis, now, next),
    approved,
    override,
    backup,
    requestedBackup: options.backup,
  });
}

async function readApprovedBasis(saved: ApplyOptions['saved'], current: PlanBasis): Promise<PlanBasis> {
  return typeof saved === 'string' ? readSavedPlan(saved) : (saved ?? current);
}

function buildPrompt({ cluster }: Change, { isIrreversible }: BackupNeed, choice: BackupChoice): string {
  const question = `Apply this to ${cluster.environment ?? ''}?`;
  return isIrreversible ? warnInPrompt(question, choice) : question;
}

/** Returns the warning that records `--skip-rehearsal` and its reason in the journal. Pure. */
export function overrideCaution(reason: string): string {
  return `This upgrade was not rehearsed. Reason: ${reason}`;
}

function readRehearsalStatus(
  { upgrade, cluster: { service, home } }: Change,
  file: string | undefined,
): Promise<RehearsalStatus | null> {
  return upgrade === null ? Promise.resolve(null) : findRehearsalStatus(upgrade, { service, home, file });
}

/** Call it after `plan`, which observes the images and versions that the nodes run. */
async function considerVerifiedUpgrade(
  change: Change,
  status: RehearsalStatus | null,
  file: string | undefined,
): Promise<RehearsalStatus | null> {
  const images = change.findImageChange?.() ?? null;
  if (images === null || status?.kind !== 'not-rehearsed') return status;
  const { service, home } = change.cluster;
  return (await findVerifiedStatus(images, { service, home, file })) ?? status;
}

function sayStatus({ say, cluster }: Change, status: RehearsalStatus | null): void {
  if (status === null) return;
  if (status.kind === 'rehearsed') for (const line of status.lines) say(line);
  else say(`rehearsal: ${cluster.requireRehearsal ? 'required' : 'none'}. ${status.because.join(' ')}`);
}

/**
 * Safety rule: an environment with `requireRehearsal` refuses an unrehearsed upgrade. Returns the reason given with `--skip-rehearsal` if
 * it was used.
 */
function admit(
  change: Change,
  status: RehearsalStatus | null,
  reason: string | undefined,
): string | undefined {
  const { environment, requireRehearsal, hints } = change.cluster;
  if (status?.kind === 'not-rehearsed' && reason !== undefined) return reason.trim();
  if (status?.kind === 'not-rehearsed' && requireRehearsal) {
    const rule = `${environment ?? ''} requires a rehearsal before an upgrade. Pass a record with --rehearsal FILE, or override with --skip-rehearsal REASON.`;
    throw CommandFailed.of('not-rehearsed', 4, [...status.because, rule], hints.other('rehearse'));
  }
  sayStatus(change, status);
  return undefined;
}
