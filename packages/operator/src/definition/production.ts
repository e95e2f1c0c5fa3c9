/** The word `prod` or `production` in a name, except in `pre-prod` and `non-prod`. */
const productionName = /(?<![a-z]|pre-|non-)prod(uction)?(?![a-z])/;

/** Whether an environment counts as production: it requires a rehearsal, or has a name like `prod`, `production` or `eu-prod`. Pure. */
export function isProduction({
  environment,
  requireRehearsal = false,
}: {
  readonly environment: string | null;
  readonly requireRehearsal?: boolean | undefined;
}): boolean {
  return requireRehearsal || productionName.test(environment ?? '');
}
