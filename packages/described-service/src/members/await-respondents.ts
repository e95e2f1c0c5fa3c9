import { quorumOf } from '@moult/rolling-upgrade/internal';
import { isSteady, type Respondent } from './collect.js';

/**
 * Waits for the replies to the plain status calls, and returns the members that have given theirs, in the order of `reaching`. After
 * `patienceMs`, a steady majority is enough. Otherwise, one member that hangs would leave no time for the further calls to the others.
 */
export async function awaitRespondents(
  reaching: readonly Promise<Respondent | { readonly node: string }>[],
  patienceMs: number,
): Promise<readonly Respondent[]> {
  const arrived = new Map<number, Respondent>();
  const list = (): readonly Respondent[] => reaching.flatMap((_, at) => arrived.get(at) ?? []);
  const all = Promise.all(
    reaching.map(async (reply, at) => {
      const one = await reply;
      if ('member' in one) arrived.set(at, one);
    }),
  );
  const { promise: majority, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => {
    if (list().filter(isSteady).length >= quorumOf(reaching.length)) resolve(undefined);
  }, patienceMs);
  await Promise.race([all, majority]).finally(() => clearTimeout(timer));
  return list();
}
