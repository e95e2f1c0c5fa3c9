/** Short bake times and leases, because the instances are local and these tests are not about waiting. */
const quick = { bakeMs: 2_000, canaryBakeMs: 3_000, pollMs: 500, leaseMs: 12_000, callMs: 6_000 };

interface More {
  readonly deadlinesMs?: Readonly<Record<string, number>>;
  readonly bakeMs?: number;
  readonly canaryBakeMs?: number;
  readonly launchAhead?: 'none';
}

/** The engine settings for commands in tests, as a value for `MOULT_SETTINGS`. `more` overrides deadlines and bake times (ms). */
export function settingsWith(more: More = {}): string {
  return JSON.stringify({ ...quick, ...more });
}
