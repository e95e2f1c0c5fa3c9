import { quorumOf } from '@moult/rolling-upgrade/internal';
import { type Description, sections } from '../format/description.js';
import { isSteady, listRecipients, type Respondent } from './collect.js';

/**
 * Waits for the replies to the plain status calls, and returns the members that have given theirs, in the order of `reaching`. After
 * `patienceMs`, it goes on without the rest if it can. Otherwise, one member that hangs would leave no time for the further calls.
 */
export async function awaitRespondents(
  description: Description,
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
  const { promise: enough, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => {
    if (areEnough(description, list(), reaching.length)) resolve(undefined);
  }, patienceMs);
  await Promise.race([all, enough]).finally(() => clearTimeout(timer));
  return list();
}

/** Whether a majority of all `count` members is steady, and every shared call has a recipient. */
function areEnough(description: Description, respondents: readonly Respondent[], count: number): boolean {
  const steady = respondents.filter(isSteady);
  const calls = [description.ask, ...sections.map((section) => description[section]?.ask ?? {})].flatMap(
    (queries) => Object.values(queries),
  );
  return (
    steady.length >= quorumOf(count) &&
    calls.every((call) => call.shared !== true || listRecipients(call, steady).length > 0)
  );
}
