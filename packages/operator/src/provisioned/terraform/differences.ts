import { z } from 'zod';

/** One attribute that Terraform would change, as a person reads it. */
export interface Difference {
  /** The attribute's path, such as `cidr_ipv4` or `tag_specifications[0].tags.moult:release`. */
  readonly attribute: string;
  readonly before: string;
  readonly after: string;
}

/** The part of `terraform show -json` that lists a saved plan's changes (HashiCorp, "JSON output format"). */
const planSchema = z.object({
  resource_changes: z
    .array(
      z.object({
        address: z.string(),
        change: z.object({
          actions: z.array(z.string()),
          before: z.unknown().optional(),
          after: z.unknown().optional(),
          after_unknown: z.unknown().optional(),
          before_sensitive: z.unknown().optional(),
          after_sensitive: z.unknown().optional(),
        }),
      }),
    )
    .default([]),
});

/** The attribute differences of in-place updates, by address, from the output of `terraform show -json`. Pure. */
export function differencesIn(text: string): ReadonlyMap<string, readonly Difference[]> {
  const parsed = planSchema.safeParse(JSON.parse(text));
  // An unknown format is not an error: the changes are known without the details.
  const changes = parsed.success ? parsed.data.resource_changes : [];
  const updates = changes.filter(({ change }) => change.actions.join() === 'update');
  return new Map(updates.map(({ address, change }) => [address, differencesOf(change)]));
}

/** A resource before and after an update. The other fields mirror those values with `true` wherever they are unknown or sensitive. */
type Update = Partial<
  Record<'before' | 'after' | 'after_unknown' | 'before_sensitive' | 'after_sensitive', unknown>
>;

/** The attributes that one update changes. Pure. */
export function differencesOf(change: Update): Difference[] {
  const marked = (value: unknown): readonly string[] =>
    leaves(value).flatMap(([path, is]) => (is === true ? [path] : []));
  // Values that are known only after the apply are not shown, because they follow from the other changes.
  const unknown = marked(change.after_unknown);
  const secret = [...marked(change.before_sensitive), ...marked(change.after_sensitive)];
  const [before, after] = [new Map(leaves(change.before)), new Map(leaves(change.after))];
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((attribute) => {
    const isIn = (paths: readonly string[]): boolean => paths.some((path) => attribute.startsWith(path));
    const [was, is] = [before, after].map((values) => readable(attribute, values.get(attribute)));
    if (was === is || isIn(unknown)) return [];
    if (isIn(secret)) return [{ attribute, ...redactedDifference(was, is) }];
    return [{ attribute, ...formatDifference(was, is) }];
  });
}

/** Decodes a launch template's user data from base64 for display. Other attributes are unchanged. */
function readable(attribute: string, value: unknown): unknown {
  return attribute === 'user_data' && typeof value === 'string'
    ? Buffer.from(value, 'base64').toString('utf8')
    : value;
}

/** Flattens a value into its scalars, each with its attribute path. Empty values count as absent, as in Terraform. */
function leaves(value: unknown, path = ''): readonly (readonly [path: string, value: unknown])[] {
  if (value === null || value === undefined || value === '') return [];
  if (typeof value !== 'object') return [[path, value]];
  if (Array.isArray(value)) return value.flatMap((one, at) => leaves(one, `${path}[${String(at)}]`));
  return Object.entries(value).flatMap(([key, one]) => leaves(one, path === '' ? key : `${path}.${key}`));
}

function redactedDifference(previous: unknown, is: unknown): Pick<Difference, 'before' | 'after'> {
  const after = previous === undefined ? 'a secret' : 'another secret';
  return { before: previous === undefined ? none : 'a secret', after: is === undefined ? none : after };
}

/** The maximum displayed length of a value: enough for an ARN or a CIDR block, but not for a script. */
const longest = 100;
/** The number of common characters shown as context before the first difference. */
const lead = 20;
/** The text for a missing value. */
const none = 'none';

/** Formats two different values. Long ones are cut to where they first differ. */
function formatDifference(previous: unknown, is: unknown): Pick<Difference, 'before' | 'after'> {
  const [before, after] = [textOf(previous), textOf(is)];
  if (before === undefined || after === undefined) return { before: said(before, 0), after: said(after, 0) };
  const isLong = before.length > longest || after.length > longest;
  const from = isLong ? Math.max(0, firstDifference(before, after) - lead) : 0;
  return { before: said(before, from), after: said(after, from) };
}

function textOf(value: unknown): string | undefined {
  return value === undefined || typeof value === 'string' ? value : JSON.stringify(value);
}

function firstDifference(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  return at;
}

function said(text: string | undefined, from: number): string {
  if (text === undefined) return none;
  const part = text.slice(from, from + longest);
  return `${from > 0 ? '…' : ''}${visible(part)}${from + longest < text.length ? '…' : ''}`;
}

/** Characters that are invisible or look like a space. */
const unseen = /(?! )[\p{Cc}\p{Cf}\p{Cs}\p{Z}]/gu;

/** Quotes and escapes a text if it has invisible characters or surrounding spaces, or could be mistaken for `none`. */
function visible(text: string): string {
  if (text.search(unseen) === -1 && text === text.trim() && text !== none) return text;
  return JSON.stringify(text).replaceAll(unseen, (char) => {
    const units = Array.from({ length: char.length }, (_, at) => char.charCodeAt(at));
    return units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('');
  });
}
