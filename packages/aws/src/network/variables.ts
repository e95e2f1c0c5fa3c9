import { cleanValue } from '@moult/service/internal';

/** A set of environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** A variable's value without stray quotes, spaces or carriage returns; undefined if it is unset or empty. Pure. */
export function variable(environment: Environment, name: string): string | undefined {
  return cleanValue(environment[name] ?? '') || undefined;
}
