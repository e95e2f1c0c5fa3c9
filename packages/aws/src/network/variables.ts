import { existsSync } from 'node:fs';
import { savedValue } from '@moult/rolling-upgrade';

/** A set of environment variables. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** A variable's value without stray quotes, spaces or carriage returns; undefined if it is unset or empty. Pure. */
export function variable(environment: Environment, name: string): string | undefined {
  return savedValue(environment[name] ?? '') || undefined;
}

/** Like {@link variable}, but keeps surrounding spaces if a file or directory with that exact name exists. */
export function pathVariable(environment: Environment, name: string): string | undefined {
  return savedValue(environment[name] ?? '', existsSync) || undefined;
}
