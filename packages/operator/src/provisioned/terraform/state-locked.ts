import { shellWord } from '../../messages/shell-word.js';
import { lockedBy, type LockHolder, lockHolder } from './explain.js';
import { TerraformFailed } from './terraform.js';

/** The holder of the lock that blocked Terraform. Undefined for any other failure. */
export function lockHolderIn(error: unknown): LockHolder | undefined {
  if (!(error instanceof TerraformFailed)) return undefined;
  return error.diagnostics.flatMap((one) => lockHolder(one) ?? [])[0];
}

/** Names the lock's holder, and the command that removes a stale lock. Pure. */
export function lockedSentence(
  holder: LockHolder,
  at: { readonly folder: string; readonly now: Date },
): string {
  return `The state is locked by ${lockedBy(holder, at.now)}: wait until it finishes, or, if that process is no longer running, run terraform ${shellWord(`-chdir=${at.folder}`)} force-unlock ${shellWord(holder.id)}.`;
}
