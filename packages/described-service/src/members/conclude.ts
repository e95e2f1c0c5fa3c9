import { readVersion } from '@moult/member-probe';
import type { Description } from '../format/description.js';
import { valueAt, valuesAt } from '../format/path.js';
import { fill } from '../format/placeholders.js';

/** The parsed responses to the description's `ask` calls, by call name. */
export type Answers = Readonly<Record<string, unknown>>;

/**
 * The values that a YAML service description extracts from a member's responses. Peers still have the names that the member reports, and
 * not node names.
 */
export interface Reported {
  readonly version: string;
  /** Empty if the member knows no leader. */
  readonly leader: string;
  readonly voters: readonly string[];
  readonly position: number;
  readonly member?: string;
  readonly same?: string;
}

/** Extracts a member's values from its responses, or returns a message that names the missing one. Pure. */
export function reportedIn(description: Description, answers: Answers, address: string): Reported | string {
  const missing = (['version', 'position', 'member', 'same'] as const).find((key) => {
    const path = description[key];
    return path !== undefined && (valueAt(answers, path) ?? '') === '';
  });
  if (missing !== undefined) return `${missing}: ${description[missing] ?? ''} has no value`;
  const value = (path: string): string => valueAt(answers, path) ?? '';
  const { version, position, positionStep = 1, member, same } = description;
  if (readVersion(value(version)) === null) return `version: ${version} is not a version such as 1.2.3`;
  if (!/^\d+$/.test(value(position))) return `position: ${position} is not a whole number`;
  return {
    version: value(version).trim().replace(/^v/, ''),
    leader: value(description.leader),
    voters: description.voters.flatMap((path) =>
      path === '{address}' ? [address] : valuesAt(answers, path),
    ),
    position: Math.floor(Number(value(position)) / positionStep),
    ...(member === undefined ? {} : { member: value(member) }),
    ...(same === undefined ? {} : { same: value(same) }),
  };
}

/**
 * For each entry under `healthy` in the service's YAML description, the conditions that a member's responses do not meet. A missing value
 * never satisfies an equality. Pure.
 */
export function failedConditions(
  { healthy }: Description,
  answers: Answers,
  values: ReadonlyMap<string, string>,
): readonly (readonly string[])[] {
  return healthy.map((row) =>
    Object.entries(row).flatMap(([path, template]) => {
      const [found, wanted] = [valueAt(answers, path), fill(String(template), values)];
      if (found !== undefined && found === wanted) return [];
      return [`${path} is ${found ?? 'missing'}, not ${wanted ?? String(template)}`];
    }),
  );
}

/** A requirement under the description's `requires` key that a member does not meet. */
export interface Unmet {
  readonly setting: string;
  readonly value: string;
  readonly because: string;
}

/** The requirements under the description's `requires` key that a member does not meet. Pure. */
export function unmetRequirements(
  { requires = [] }: Description,
  answers: Answers,
  values: ReadonlyMap<string, string>,
): readonly Unmet[] {
  return requires.flatMap(({ value: setting, is, because }) => {
    const value = valueAt(answers, setting);
    const isMet = value !== undefined && value === fill(String(is), values);
    return isMet ? [] : [{ setting, value: value ?? 'missing', because: because.replace(/\.$/, '') }];
  });
}
