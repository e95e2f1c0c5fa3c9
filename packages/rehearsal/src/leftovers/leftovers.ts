import { errorMessage } from '@moult/rolling-upgrade/internal';

/** The result of searching for leftover resources after the cleanup. */
export type Leftovers =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'some'; readonly what: readonly string[] }
  /** The environment was kept on purpose, for inspection. */
  | { readonly kind: 'kept' }
  /** The search failed, so the result is unknown. */
  | { readonly kind: 'not-looked'; readonly because: string };

/** Converts a list of found resources to a result. Pure. */
export function leftoversOf(what: readonly string[]): Leftovers {
  return what.length === 0 ? { kind: 'nothing' } : { kind: 'some', what };
}

/** Runs a search. A failed search is reported as such, never as having found nothing. */
export async function searchForLeftovers(observe: () => Promise<readonly string[]>): Promise<Leftovers> {
  try {
    return leftoversOf(await observe());
  } catch (error) {
    return { kind: 'not-looked', because: errorMessage(error) };
  }
}

/**
 * Merges the results of several searches for leftover resources. Found resources take precedence, then a failed search, then an environment
 * kept on purpose. Pure.
 */
export function mergeLeftovers(observations: readonly Leftovers[]): Leftovers {
  const what = observations.flatMap((one) => (one.kind === 'some' ? one.what : []));
  if (what.length > 0) return { kind: 'some', what };
  const blind = observations.find(({ kind }) => kind === 'not-looked');
  return blind ?? observations.find(({ kind }) => kind === 'kept') ?? { kind: 'nothing' };
}

/** Describes the result in one sentence. Pure. */
export function describeLeftovers(left: Leftovers): string {
  switch (left.kind) {
    case 'nothing':
      return 'no leftover resources in cloud, state and host';
    case 'some':
      return `leftover resources: ${left.what.join('; ')}`;
    case 'kept':
      return 'it was kept for inspection';
    case 'not-looked':
      return `leftover resources could not be searched for: ${left.because}`;
  }
}
