import { cleanValue } from '@moult/service/internal';
import { type Config, configSchema, quorumSizeProblem } from './config.js';
import { sources } from './sources.js';

/** The raw values of each configuration layer. `undefined` counts as a missing key. */
export interface Layers {
  readonly flags: Readonly<Record<string, unknown>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly file: { readonly name: string; readonly values: Readonly<Record<string, unknown>> };
}

/** A configuration, or one sentence per problem that names the value's source. */
export type Merged =
  | { readonly kind: 'config'; readonly config: Config }
  | { readonly kind: 'wrong'; readonly problems: readonly string[] };

const keys = Object.keys(sources) as (keyof Config)[];

/**
 * Merges and validates the settings: flags override environment variables, which override the file. With `size` set to `any`, the node
 * count need not be 3 or 5, as for a leaderless service. Pure.
 */
export function mergeConfig(layers: Layers, size: 'quorum' | 'any' = 'quorum'): Merged {
  const chosen = chooseValues(layers);
  const parsed = configSchema.safeParse(
    Object.fromEntries([...chosen].map(([key, { value }]) => [key, value])),
  );
  const wrongSize = size === 'any' ? [] : sizeProblems(chosen.get('nodes'), parsed.error?.issues ?? []);
  if (parsed.success && wrongSize.length === 0) return { kind: 'config', config: parsed.data };
  const problems = (parsed.error?.issues ?? []).flatMap((issue) => {
    if (issue.code === 'unrecognized_keys' && issue.path.length === 0)
      return issue.keys.map((key) => `"${key}" in ${layers.file.name} is not a setting of Moult.`);
    const key = issue.path[0] as keyof Config;
    const { from, value } = chosen.get(key) ?? {};
    if (value === null) return [`${String(from)} is null: give it a value, or remove it.`];
    return [from === undefined ? missing(key) : `${from}: ${issue.message}.`];
  });
  return { kind: 'wrong', problems: [...problems, ...wrongSize] };
}

/** The value of each setting from the highest layer that has one, with the name of its source. */
function chooseValues(layers: Layers): ReadonlyMap<string, { value: unknown; from: string }> {
  const chosen = new Map<string, { value: unknown; from: string }>();
  for (const [key, value] of Object.entries(layers.file.values)) {
    if (value !== undefined) chosen.set(key, { value, from: `"${key}" in ${layers.file.name}` });
  }
  for (const key of keys) {
    const { flag, variable } = sources[key];
    const fromEnvironment = cleanSetting(layers.environment[variable]);
    if (fromEnvironment !== undefined && fromEnvironment !== '')
      chosen.set(key, { value: fromEnvironment, from: variable });
    const fromFlag = cleanSetting(layers.flags[key]);
    if (fromFlag !== undefined) chosen.set(key, { value: fromFlag, from: flag });
  }
  return chosen;
}

function sizeProblems(
  nodes: { readonly value: unknown; readonly from: string } | undefined,
  issues: readonly { readonly path: readonly PropertyKey[] }[],
): readonly string[] {
  if (nodes === undefined || issues.some(({ path }) => path[0] === 'nodes')) return [];
  const problem = quorumSizeProblem(Number(nodes.value));
  return problem === null ? [] : [`${nodes.from}: ${problem}.`];
}

function cleanSetting<Value>(value: Value): Value | string {
  return typeof value === 'string' ? cleanValue(value) : value;
}

function missing(key: keyof Config): string {
  const { flag, variable } = sources[key];
  return `${key} is not set: give ${flag}, ${variable}, or "${key}" in moult.config.ts.`;
}
