/** Selects which kill point or fault a machine test uses; set `MOULT_SEED` to vary it. The campaigns run them all. */
export const seed = Number(process.env['MOULT_SEED'] ?? 1);

/** Picks one element according to `MOULT_SEED`, and returns it as a one-element list. */
export function picked<Value>(some: readonly Value[]): readonly Value[] {
  return some.slice(seed % some.length).slice(0, 1);
}
