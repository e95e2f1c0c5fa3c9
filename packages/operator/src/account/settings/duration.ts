import parse from 'parse-duration';

/** Converts one number with a unit, such as `45m` or `1.5d`, to milliseconds. Null for any other text. Pure. */
export function parseDuration(text: string): number | null {
  // An upper-case M often means months.
  if (!/^\d+(\.\d+)? *(s|m|min|h|d)$/i.test(text.trim()) || text.trim().endsWith('M')) return null;
  return Math.round(parse(text.toLowerCase()) ?? 0);
}
