/** Whether long sweeps run only a sample, as in a plain `npm test`. Every other command runs them completely. */
const isSampled = process.env['MOULT_SWEEPS'] === 'sample';

/** The seeds of a sweep, or its parts: all of them, or only the first in a sample. */
export function selectSeeds<T>(seeds: readonly T[]): readonly T[] {
  return isSampled ? seeds.slice(0, 1) : seeds;
}

/** The seeds of a sweep over `count` consecutive numbers. */
export function listSeeds(first: number, count: number): readonly number[] {
  return selectSeeds(Array.from({ length: count }, (_, offset) => first + offset));
}

/** The distance between two fault points of a sweep. A sample takes every eleventh point: a prime, so that it reaches different steps. */
export function selectStride(every: number): number {
  return isSampled ? every * 11 : every;
}
