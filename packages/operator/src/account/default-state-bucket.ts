/** The name of the state bucket if none is configured. `infra/setup` creates it under this name. */
export function defaultStateBucket(account: string, region: string): string {
  return `moult-state-${account}-${region}`;
}
