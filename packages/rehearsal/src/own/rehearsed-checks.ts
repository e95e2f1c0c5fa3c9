import { type DefinedCluster, parseChecks } from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';

/**
 * Selects which of a definition's upgrade checks a rehearsal runs. Safety rule: hooks run only with `--hooks`, because they act on real
 * systems. CloudWatch alarms, manual approval and maintenance windows are never used.
 * @throws {CommandFailed} (1) if the checks are invalid, or `--hooks` is given and there are none.
 */
export function rehearsedChecks(
  { access, environment }: Pick<DefinedCluster, 'access' | 'environment'>,
  flags: { readonly hooks?: true },
): { readonly checks?: unknown } {
  const { hooks = [] } = parseChecks(access.checks);
  if (flags.hooks === undefined) return {};
  if (hooks.length > 0) return { checks: { hooks } };
  const where = environment ?? 'the cluster, outside its environments';
  throw CommandFailed.of('invalid-input', 1, `--hooks is given, but checks.hooks is not set for ${where}.`);
}
