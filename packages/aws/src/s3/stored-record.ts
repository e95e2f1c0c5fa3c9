import { CommandFailed, tryParseJson } from '@moult/service';
import type { z } from 'zod';

/** A record as it is stored, and the part of it that this version knows. */
export interface ParsedRecord<Value> {
  readonly kind: 'parsed';
  readonly json: unknown;
  readonly value: Value;
}

/** A record that no version of Moult has written. `because` names the invalid field. */
export interface DamagedRecord {
  readonly kind: 'damaged';
  readonly because: string;
}

type Issue = z.core.$ZodIssue;

/**
 * Parses the JSON text of a stored record. `where` names it in messages.
 * @throws {CommandFailed} (1) if a newer Moult wrote it, and an Error that names it if it is damaged.
 */
export function parseRecord<Value>(
  where: string,
  text: string,
  schema: z.ZodType<Value>,
  latestVersion = 1,
): ParsedRecord<Value> {
  const parsed = tryParseRecord(where, text, schema, latestVersion);
  if (parsed.kind === 'parsed') return parsed;
  throw new Error(`${where} is damaged: ${parsed.because}.`);
}

/**
 * Like {@link parseRecord}, but returns why a record is damaged. Safety rule: a record of a newer Moult is never reported as damaged,
 * because an operator would then replace it. A version above `latestVersion` is refused even if the schema has no version.
 * @throws {CommandFailed} (1) if the record has a later version, an unknown value of an enum, or an unknown key that the schema rejects.
 */
export function tryParseRecord<Value>(
  where: string,
  text: string,
  schema: z.ZodType<Value>,
  latestVersion = 1,
): ParsedRecord<Value> | DamagedRecord {
  const json = tryParseJson(text);
  if (json === undefined) return { kind: 'damaged', because: 'it is not JSON' };
  const version = readPath(json, ['version']);
  if (typeof version === 'number' && version > latestVersion)
    throw createNewerFormatError(where, `version is ${String(version)}`);
  const parsed = schema.safeParse(json);
  if (parsed.success) return { kind: 'parsed', json, value: parsed.data };
  const { issues } = parsed.error;
  const addition = findAddition(json, issues);
  if (addition !== undefined) throw createNewerFormatError(where, addition);
  const [{ path, message } = { path: [], message: 'it is invalid' }] = issues;
  return { kind: 'damaged', because: path.length === 0 ? message : `${path.join('.')}: ${message}` };
}

function createNewerFormatError(where: string, addition: string): CommandFailed {
  return CommandFailed.of('newer-format', 1, [
    `Update Moult: ${where} has a format that this version does not know (${addition}).`,
    'Leave it unchanged, unless the latest Moult refuses it too.',
  ]);
}

/** Describes what a newer Moult has added to a record that the schema rejects. Undefined if the record is merely damaged. */
function findAddition(
  json: unknown,
  issues: readonly Issue[],
  parent: readonly PropertyKey[] = [],
): string | undefined {
  // An unknown value may come with other fields, whereas unknown keys beside other faults suggest an unrelated document.
  const hasOnlyUnknownKeys = issues.every(({ code }) => code === 'unrecognized_keys');
  const describe = (issue: Issue): string | undefined => {
    const path = [...parent, ...issue.path];
    const value = readPath(json, path);
    if (isUnknownValue(issue, value)) return `${path.join('.')} is ${JSON.stringify(value)}`;
    if (issue.code === 'unrecognized_keys' && hasOnlyUnknownKeys)
      return `it has the key ${[...path, issue.keys[0]].join('.')}`;
    if (issue.code !== 'invalid_union') return undefined;
    return issue.errors.map((branch) => findAddition(json, branch, path)).find(Boolean);
  };
  return issues.map(describe).find(Boolean);
}

function isUnknownValue(issue: Issue, value: unknown): boolean {
  const isName = typeof value === 'string' && /^[\w-]{1,64}$/.test(value);
  // Zod reports an unknown `kind` of a discriminated union as a union without branches.
  if (issue.code === 'invalid_union') return isName && issue.errors.length === 0;
  if (issue.code !== 'invalid_value') return false;
  if (issue.path.at(-1) === 'version' && typeof value === 'number')
    return issue.values.every((known) => typeof known === 'number' && known < value);
  return isName && issue.values.every((known) => typeof known === 'string');
}

/**
 * Returns `next` with the keys of the stored record that this version does not know, so that rewriting it loses nothing that a newer Moult
 * has added. A nested object keeps them only while it describes the same thing: it has the same path, and agrees in every field of
 * `identifiers`. Elements of a list may move, so they need such a field. Pure.
 */
export function keepUnknownKeys(
  next: unknown,
  stored: { readonly json: unknown; readonly value: unknown } | null,
  identifiers: readonly string[] = [],
): unknown {
  const isSame = (one: unknown, other: unknown): boolean =>
    identifiers.every((key) => readPath(one, [key]) === readPath(other, [key]));
  const merge = (wanted: unknown, json: unknown, known: unknown): unknown => {
    if (Array.isArray(wanted) && Array.isArray(known))
      return wanted.map((element: unknown) => {
        const isIdentified = identifiers.some((key) => readPath(element, [key]) !== undefined);
        const at = isIdentified ? known.findIndex((one) => isSame(one, element)) : -1;
        return merge(element, readPath(json, [at]), known[at]);
      });
    if (!isObject(wanted) || !isObject(json) || !isObject(known) || !isSame(wanted, known)) return wanted;
    return Object.fromEntries([
      ...Object.entries(wanted).map(([key, inner]) => [key, merge(inner, json[key], known[key])]),
      ...Object.entries(json).filter(([key]) => !Object.hasOwn(known, key) && !Object.hasOwn(wanted, key)),
    ]);
  };
  return merge(next, stored?.json, stored?.value);
}

function readPath(json: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (inner, key) => (typeof inner === 'object' && inner !== null ? Reflect.get(inner, key) : undefined),
    json,
  );
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
