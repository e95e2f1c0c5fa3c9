import type { Plan } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';

/** Asks somebody a question that is answered by yes or no. */
export type Confirm = (question: string) => Promise<boolean>;

/**
 * Safety rule: a run that gives up writes begins only when somebody has agreed to that.
 * @throws {CommandFailed} (1) when nobody has.
 */
export async function confirmWriteLoss(
  { conversion, cautions: [loss = ''] }: Pick<Plan, 'cautions' | 'conversion'>,
  confirm: Confirm | undefined,
): Promise<void> {
  if (conversion?.way !== 'back' || (await confirm?.(`${loss} Go back?`)) === true) return;
  throw CommandFailed.of('declined', 1, 'This was not confirmed: no node was changed.');
}

/** Puts each question once, however often it comes up. */
export function askOnce(confirm: Confirm): Confirm {
  const answers = new Map<string, Promise<boolean>>();
  return (question) => {
    const answer = answers.get(question) ?? confirm(question);
    answers.set(question, answer);
    return answer;
  };
}
