import { Environment } from '@marcbachmann/cel-js';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { isPath, scalarText, selectPath } from './path.js';

/** The variables of paths and expressions, mostly the parsed answers by the names of their calls. */
export type Answers = Readonly<Record<string, unknown>>;

const language = new Environment({
  enableOptionalTypes: true,
  homogeneousAggregateLiterals: false,
  unlistedVariablesAreDyn: true,
}).registerFunction('string.extract(string): string', (text: string, pattern: string): string => {
  const group = new RegExp(pattern, 'm').exec(text)?.[1];
  if (group === undefined) throw new Error(`nothing matches ${pattern}`);
  return group;
});

/** A shared answer may list thousands of partitions, and is used for every member. */
const converted = new WeakMap<object, unknown>();

/** Converts JSON for CEL. Safety rule: `null` becomes a missing value, whose use is an error, so two of them are never equal. */
function toCel(value: unknown): unknown {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return BigInt(value);
  if (typeof value !== 'object' || value === null) return value ?? undefined;
  const result =
    converted.get(value) ??
    (Array.isArray(value)
      ? value.map(toCel)
      : new Map(Object.entries(value).flatMap(([key, one]) => (one == null ? [] : [[key, toCel(one)]]))));
  converted.set(value, result);
  return result;
}

function evaluate(answers: Answers, expression: string): unknown {
  try {
    return language.evaluate(expression, toCel(answers) as Answers);
  } catch (cause) {
    throw new Error(firstLine(cause), { cause });
  }
}

function firstLine(error: unknown): string {
  return errorMessage(error).split('\n')[0] ?? '';
}

/** The mistake in an expression that may use these variables, if it has one. */
export function checkExpression(
  expression: string,
  variables: readonly string[],
  type: 'bool' | 'dyn',
): string | undefined {
  const strict = language.clone({ unlistedVariablesAreDyn: false });
  for (const name of variables) {
    try {
      strict.registerVariable(name, 'dyn');
    } catch {
      // A repeated name, or one that CEL reserves. Paths can still use it.
    }
  }
  const { error, type: found = 'dyn' } = strict.check(expression);
  if (error !== undefined) return firstLine(error);
  return type === 'dyn' || ['bool', 'dyn'].includes(found) ? undefined : `its type is ${found}`;
}

/** Everything that a path or an expression selects. Throws if the expression fails. */
export function select(answers: Answers, source: string): readonly unknown[] {
  return isPath(source) ? selectPath(answers, source) : [evaluate(answers, source)].flat();
}

/** The scalar values of a path or an expression, as text. Throws if the expression fails. */
export function valuesAt(answers: Answers, source: string): readonly string[] {
  return select(answers, source).flatMap((value) => scalarText(value) ?? []);
}

/** The texts in the list that an expression gives. Throws for any other result, so that a missing value never reads as an empty list. */
export function evaluateNames(answers: Answers, expression: string): readonly string[] {
  const result = evaluate(answers, expression);
  if (Array.isArray(result) && result.every((one) => typeof one === 'string')) return result;
  throw new Error('the result is not a list of texts');
}

/** The list that an expression gives, with its maps as objects. Throws for any other result. */
export function evaluateList(answers: Answers, expression: string): readonly unknown[] {
  const result = evaluate(answers, expression);
  if (!Array.isArray(result)) throw new Error('the result is not a list');
  return result.map((one: unknown): unknown => (one instanceof Map ? Object.fromEntries(one) : one));
}

/** The result of a path or an expression as JSON. A path with `*` or a filter gives a list. Throws if it has none. */
export function evaluateJson(answers: Answers, source: string): unknown {
  if (!isPath(source)) return fromCel(evaluate(answers, source));
  const values = selectPath(answers, source);
  if (/[*[]/.test(source) && selectPath(answers, source.replace(/(\.\*|\[).*/, '')).length > 0) return values;
  if (values[0] == null) throw new Error(`${source} has no value`);
  return values[0];
}

function fromCel(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (Array.isArray(value)) return value.map(fromCel);
  if (typeof value !== 'object' || value === null) return value;
  const entries: readonly [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  return Object.fromEntries(entries.map(([key, one]) => [String(key), fromCel(one)]));
}

/** The value of a path or an expression; undefined unless there is exactly one. */
export function valueAt(answers: Answers, source: string): string | undefined {
  try {
    const values = valuesAt(answers, source);
    return values.length === 1 ? values[0] : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a condition holds, or why that is unknown. */
export function testCondition(answers: Answers, condition: string): boolean | string {
  try {
    const result = evaluate(answers, condition);
    return typeof result === 'boolean' ? result : 'the result is neither true nor false';
  } catch (error) {
    return errorMessage(error);
  }
}
