/** Name of the account's state bucket where the configuration names none; `infra/setup` makes it under this name. */
export function defaultStateBucket(account: string, region: string): string {
  return `moult-state-${account}-${region}`;
}
