import { closestMatch } from 'leven';

/** Finds the candidate that a misspelled word most likely means. Undefined if none is close. Pure. */
export function findNearest(word: string, candidates: readonly string[]): string | undefined {
  const lowered = candidates.map((one) => one.toLowerCase());
  const match = closestMatch(word.toLowerCase(), lowered, { maxDistance: word.length < 5 ? 1 : 2 });
  // Two swapped letters count as two edits, which a short word does not allow.
  const sort = (text: string): string => text.toLowerCase().split('').sort().join('');
  return match === undefined
    ? candidates.find((one) => sort(one) === sort(word))
    : candidates[lowered.indexOf(match)];
}
