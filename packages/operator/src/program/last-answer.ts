import { DeadlinePassed, poll, type PollOptions } from '@moult/aws';

/**
 * Asks again until an answer is enough. When the deadline has passed, the last answer counts: it is returned as it is, and an error is thrown.
 * `isFatal`: an error after which it is not asked again; unless given, every error is.
 */
export async function lastAnswer<Value>(
  ask: () => Promise<Value>,
  isEnough: (value: Value) => boolean,
  { isFatal = () => true, ...patience }: PollOptions,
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
      { ...patience, isFatal },
    );
  } catch (error) {
    if (!(error instanceof DeadlinePassed)) throw error;
    if (last.answer === undefined) throw error.cause;
    return last.answer.value;
  }
}
