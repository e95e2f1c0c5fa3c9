import { type Downtime, errorMessage } from '@moult/rolling-upgrade/internal';
import type { Checklist, Description, StopChecklist } from '../format/description.js';
import { type Answers, evaluateNames, testCondition, valueAt, valuesAt } from '../format/expression.js';
import { fill } from '../format/placeholders.js';

/** The values that a description extracts from a member's responses. Peers still have the names that the member reports. */
export interface Reported {
  readonly version: string;
  /** The version with any suffix. */
  readonly fullVersion?: string;
  /** Empty if the member knows no leader. */
  readonly leader: string;
  /** Without a leader: the members that it sees up. */
  readonly voters: readonly string[];
  /** Omitted if the description does not list them. */
  readonly nonVoters?: readonly string[];
  /** 0 without a leader. */
  readonly position: number;
  readonly member?: string;
  readonly role?: { readonly name: string; readonly rank: number };
  readonly same?: string;
}

/** A path of the description has no valid value in a member's responses. */
export class UnfitAnswer extends Error {
  override readonly name = 'UnfitAnswer';
}

/** A version without its suffix, and its release series. */
export function splitVersion(text: string): Record<'series' | 'version', string> | undefined {
  const [, version, series = ''] = /^v?((\d+\.\d+)\.\d+)/.exec(text.trim()) ?? [];
  return version === undefined ? undefined : { version, series };
}

/** Adds the variables `version` and `series`, unless calls have these names. Pure. */
export function addVersion(description: Description, answers: Answers): Answers {
  return { ...splitVersion(valueAt(answers, description.version) ?? ''), ...answers };
}

/** Extracts a member's values from its responses. Throws an error that names a missing one. Pure. */
export function extractReported(description: Description, answers: Answers, address: string): Reported {
  const { leader, voters, nonVoters, members = [], positionStep = 1 } = description;
  const list = (key: string, source: string): readonly string[] => {
    try {
      return source === '{address}' ? [address] : valuesAt(answers, source);
    } catch (cause) {
      throw new UnfitAnswer(`${key}: ${source} has no value: ${errorMessage(cause)}`, { cause });
    }
  };
  const {
    version: full,
    position,
    ...ids
  } = {
    version: '',
    position: '0',
    ...Object.fromEntries(
      (['version', 'position', 'member', 'same'] as const).flatMap((key) => {
        const source = description[key];
        if (source === undefined) return [];
        const [value = '', second] = list(key, source);
        if (value === '' || second !== undefined) throw new UnfitAnswer(`${key}: ${source} has no value`);
        return [[key, value] as const];
      }),
    ),
  };
  const version = splitVersion(full)?.version;
  if (version === undefined)
    throw new UnfitAnswer(`version: ${description.version} is not a version such as 1.2.3`);
  if (!/^(\d+|0x[\da-f]+)$/i.test(position))
    throw new UnfitAnswer(`position: ${String(description.position)} is not a whole number`);
  return {
    ...ids,
    ...findRole(description, answers),
    version,
    fullVersion: full.trim().replace(/^v/, ''),
    leader: leader === undefined ? '' : (valueAt(answers, leader) ?? ''),
    voters: (voters ?? members).flatMap((source) => list(voters ? 'voters' : 'members', source)),
    ...(nonVoters && { nonVoters: nonVoters.flatMap((source) => list('nonVoters', source)) }),
    position: Math.floor(Number(position) / positionStep),
  };
}

/** Safety rule: a condition that cannot be evaluated does not fall through to the next role, which would change the order. */
function findRole({ roles }: Description, answers: Answers): Pick<Reported, 'role'> {
  if (roles === undefined) return {};
  for (const [rank, [name, condition]] of Object.entries(roles).entries()) {
    const result = testCondition(answers, condition);
    if (result === true) return { role: { name, rank } };
    if (result !== false) throw new UnfitAnswer(`roles.${name}: ${result}`);
  }
  throw new Error('roles: no condition holds');
}

/** A message names at most this many items. */
const maxShown = 5;

/** The messages of the checks that do not hold, or cannot be evaluated. Pure. */
export function failedChecks({ checks = [] }: Partial<Checklist>, answers: Answers): readonly string[] {
  return checks.flatMap(({ that, otherwise, show }) => {
    const result = testCondition(answers, that);
    if (result === true) return [];
    if (result !== false) return `it is unknown whether ${otherwise} (${result})`;
    try {
      const items = show === undefined ? [] : [...new Set(valuesAt(answers, show))];
      const more = items.length > maxShown ? ` and ${String(items.length - maxShown)} more` : '';
      return items.length === 0 ? otherwise : `${otherwise}: ${items.slice(0, maxShown).join(', ')}${more}`;
    } catch {
      return otherwise;
    }
  });
}

/** The data that a member's stop makes unavailable. Safety rule: a list that cannot be evaluated is a blocker. Pure. */
export function findDowntime(
  { downtime = [] }: StopChecklist,
  answers: Answers,
): { readonly items: readonly Downtime[]; readonly blockers: readonly string[] } {
  const items: Downtime[] = [];
  const blockers: string[] = [];
  for (const { items: source, because } of downtime) {
    try {
      for (const name of new Set(evaluateNames(answers, source))) items.push({ name, because });
    } catch (error) {
      blockers.push(
        `it is unknown which data would be unavailable because ${because} (${errorMessage(error)})`,
      );
    }
  }
  return { items, blockers };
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
  return healthy.map((row) => {
    if (typeof row === 'string') {
      const result = testCondition(answers, row);
      return result === true
        ? []
        : [`${row.trim()} is ${result === false ? 'false' : `unknown (${result})`}`];
    }
    return Object.entries(row).flatMap(([path, template]) => {
      const [found, wanted] = [valueAt(answers, path), fill(String(template), values)];
      if (found !== undefined && found === wanted) return [];
      return [`${path} is ${found ?? 'missing'}, not ${wanted ?? String(template)}`];
    });
  });
}

/** A requirement under the description's `requires` key that a member does not meet. */
export interface Unmet {
  readonly setting: string;
  readonly value: string;
  readonly because: string;
  /** Present if it concerns only some strategies. */
  readonly endangers?: 'replacement' | 'return';
}

/** The requirements under the description's `requires` key that a member does not meet. Pure. */
export function unmetRequirements(
  { requires = [] }: Description,
  answers: Answers,
  values: ReadonlyMap<string, string>,
): readonly Unmet[] {
  return requires.flatMap(({ value: setting, is, because, ...scope }) => {
    const value = valueAt(answers, setting);
    const isMet = value !== undefined && value === fill(String(is), values);
    return isMet
      ? []
      : [{ setting, value: value ?? 'missing', because: because.replace(/\.$/, ''), ...scope }];
  });
}
