import type { Lifetime } from '@moult/cluster-stack/internal';
import type { ServiceDefinition } from '@moult/service';

/** What decides whether a backup precedes a change. */
export interface BackupNeed {
  /** Whether `rollback` cannot undo the change. */
  readonly isIrreversible: boolean;
  /** The reason why no backup can precede the change. Omit if one can. */
  readonly whyNoBackup?: string | undefined;
  /** The reason why an irreversible change takes a backup only on request. */
  readonly whyNotByDefault?: string;
}

/** Whether a backup precedes a change. `unneeded`: the change can be rolled back, and the operator has asked for none. */
export type BackupChoice =
  | { readonly kind: 'taken' | 'unneeded' }
  | { readonly kind: 'omitted'; readonly because: string };

/** Safety rule: a change that `rollback` cannot undo is backed up first, unless `requested` is false. Pure. */
export function chooseBackup(
  { isIrreversible, whyNoBackup, whyNotByDefault }: BackupNeed,
  requested: boolean | undefined,
): BackupChoice {
  if (!isIrreversible && requested !== true) return { kind: 'unneeded' };
  if (whyNoBackup !== undefined) return { kind: 'omitted', because: whyNoBackup };
  if (whyNotByDefault !== undefined && requested !== true)
    return { kind: 'omitted', because: whyNotByDefault };
  return requested === false
    ? { kind: 'omitted', because: 'it is declined with --no-backup' }
    : { kind: 'taken' };
}

/** The reason why no change of an adopted cluster is backed up. */
export const adoptedBackups = 'backups of an adopted cluster are left to its owner';

/** The reason why no change of a service is backed up, if there is one. Pure. */
export function explainNoBackup(service: Pick<ServiceDefinition, 'backup' | 'name'>): string | undefined {
  return service.backup === undefined ? `Moult cannot back up ${service.name}` : undefined;
}

/** Whether a cluster's data outlasts it. The backups of a throwaway one, such as a rehearsal's, would only be left behind. Pure. */
export function keepsData({ lifetime }: { readonly lifetime: Lifetime }): boolean {
  return lifetime.kind === 'lasting';
}

/** Prints whether a backup precedes a change that replaces nodes. */
export function announceBackup(say: (line: string) => void, choice: BackupChoice): void {
  if (choice.kind === 'taken') say('a backup is stored before any node is replaced');
  if (choice.kind === 'omitted') say(`no backup is taken: ${choice.because}`);
}

/** The confirmation prompt of a change that cannot be undone. Pure. */
export function warnInPrompt(question: string, choice: BackupChoice): string {
  return choice.kind === 'omitted'
    ? `${question} This cannot be undone, and no backup is taken: ${choice.because}.`
    : `${question} This cannot be undone${choice.kind === 'taken' ? ', so a backup is stored first' : ''}.`;
}
