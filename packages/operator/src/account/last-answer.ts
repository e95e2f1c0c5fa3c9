import { DeadlinePassed, poll, type PollOptions } from '@moult/aws/internal';

/**
 * Polls until a result is sufficient. At the deadline, returns the last result or throws the last error. An error for which `isFatal` is true ends the
 * polling; by default every error does.
 */
export async function pollForLastAnswer<Value>(
  ask: () => Promise<Value>,
  isEnough: (value: Value) => boolean,
  { isFatal = () => true, ...polling }: PollOptions,
): Promise<Value> {
  const last: { answer?: { readonly value: Value } } = {};
  try {
    return await poll(
      async () => {
        delete last.answer;
        const value = await ask();
        last.answer = { value };
        return isEnough(value) ? { kind: 'done', value } : { kind: 'not-yet', because: 'not enough' };
      },
      { ...polling, isFatal },
    );
  } catch (error) {
    if (!(error instanceof DeadlinePassed)) throw error;
    if (last.answer === undefined) throw error.cause;
    return last.answer.value;
  }
}
