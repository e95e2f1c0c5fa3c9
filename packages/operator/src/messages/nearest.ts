import { closestMatch } from 'leven';

/** Finds the candidate that a misspelled word most likely means. Undefined if none is close. Pure. */
export function findNearest(word: string, candidates: readonly string[]): string | undefined {
  const lowered = candidates.map((one) => one.toLowerCase());
  const match = closestMatch(word.toLowerCase(), lowered, { maxDistance: word.length < 5 ? 1 : 2 });
  return match === undefined ? undefined : candidates[lowered.indexOf(match)];
}
