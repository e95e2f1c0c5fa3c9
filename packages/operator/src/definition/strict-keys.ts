import { z } from 'zod';
import { findNearest } from '../messages/nearest.js';

/** An object whose unknown keys are reported with their nearest matches, or else with all known keys. */
export function keys<Shape extends z.ZodRawShape>(shape: Shape): z.ZodObject<Shape, z.core.$strict> {
  const known = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code !== 'unrecognized_keys') return `must be an object with the keys ${known.join(', ')}`;
      const nearest = issue.keys.flatMap((key) => findNearest(key, known) ?? []);
      const remedy =
        nearest.length === issue.keys.length
          ? `use ${nearest.join(', ')}`
          : `its keys are ${known.join(', ')}`;
      return `has no key ${issue.keys.join(', ')}; ${remedy}`;
    },
  });
}
