import { readFile } from 'node:fs/promises';
import { runInNewContext } from 'node:vm';
import { parse } from 'yaml';
import { z } from 'zod';

/** The contexts of an expression, or a map of a workflow file. */
export type Context = Readonly<Record<string, unknown>>;

/** A step of a job. */
export interface Step {
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly if?: string | undefined;
  readonly run?: string | undefined;
  readonly uses?: string | undefined;
  readonly with: Context;
  readonly env: Context;
}

/** A job with steps, or one that calls another workflow. */
export interface Job extends Pick<Step, 'if' | 'uses' | 'with'> {
  readonly needs?: string | undefined;
  readonly environment?: string | undefined;
  /** The job's `strategy.matrix`. */
  readonly strategy?: Context | undefined;
  readonly outputs: Context;
  readonly steps: readonly Step[];
}

const text = z.string().optional();
const map = z.record(z.string(), z.unknown()).default({});
const shared = { if: text, uses: text, with: map };
const job = z.object({
  ...shared,
  needs: text,
  environment: text,
  strategy: z
    .object({ matrix: map })
    .transform(({ matrix }) => matrix)
    .optional(),
  outputs: map,
  steps: z.array(z.object({ ...shared, id: text, name: text, run: text, env: map })).default([]),
});

/** Reads the parts of a workflow file that decide what runs. */
export async function readWorkflow(
  path: string,
): Promise<{ readonly on: Context; readonly env: Context; readonly jobs: Readonly<Record<string, Job>> }> {
  return z
    .object({ on: map, env: map, jobs: z.record(z.string(), job) })
    .parse(parse(await readFile(path, 'utf8')));
}

const functions = {
  always: () => true,
  fromJSON: (json: string): unknown => JSON.parse(json),
  toJSON: (value: unknown) => JSON.stringify(value),
  format: (pattern: string, value: string) => pattern.replace('{0}', value),
};

/** Evaluates an expression of GitHub Actions. Those of Moult's workflows are JavaScript, except that a missing property is empty. */
export function evaluate(expression: string, context: Context): unknown {
  const lenient = expression.replaceAll(/'[^']*'|\./g, (part) => (part === '.' ? '?.' : part));
  return runInNewContext(lenient, { ...functions, ...context });
}

/** Replaces the expressions in a map's values. A value that is one expression keeps its type. */
export function expand(values: Context, context: Context): Context {
  const expanded = (value: unknown): unknown => {
    if (typeof value !== 'string') return value;
    const [, whole] = /^\$\{\{((?:(?!\}\}).)*)\}\}$/.exec(value) ?? [];
    if (whole !== undefined) return evaluate(whole, context) ?? '';
    return value.replaceAll(/\$\{\{(.*?)\}\}/g, (_, inner: string) => String(evaluate(inner, context)));
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, expanded(value)]));
}
