import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';

/** A yes/no confirmation prompt. */
export type Confirm = (question: string) => Promise<boolean>;

/**
 * Safety rule: a run that discards writes starts only after confirmation.
 * @throws {CommandFailed} (1) if it is not confirmed.
 */
export async function confirmWriteLoss(
  { conversion, cautions: [loss = ''] }: Pick<Plan, 'cautions' | 'conversion'>,
  confirm: Confirm | undefined,
): Promise<void> {
  if (conversion?.way !== 'back' || (await confirm?.(`${loss} Roll back?`)) === true) return;
  throw CommandFailed.of('declined', 1, 'The confirmation was declined: no node was changed.');
}

/** Caches answers, so that each question is asked only once. */
export function askOnce(confirm: Confirm): Confirm {
  const answers = new Map<string, Promise<boolean>>();
  return (question) => {
    const answer = answers.get(question) ?? confirm(question);
    answers.set(question, answer);
    return answer;
  };
}
