/** How long things take in a simulated cloud, in milliseconds. */
export interface Profile {
  readonly bootMs: number;
  readonly stopMs: number;
  readonly attachMs: number;
  readonly addressMs: number;
  readonly serviceMs: number;
  /** The maximum staleness of cloud reads. */
  readonly staleMs: number;
  readonly electionMs: number;
  /** Autopilot removes a member that is down for this long, unless automatic removal is disabled. */
  readonly pruneMs: number;
  readonly stabilizationMs: number;
}

/** Short delays, for test matrices with many runs. Reads are still stale, so that code cannot depend on fresh ones. */
export const quick: Profile = {
  bootMs: 1_500,
  stopMs: 500,
  attachMs: 500,
  addressMs: 500,
  serviceMs: 500,
  staleMs: 1_000,
  electionMs: 1_000,
  pruneMs: 8_000,
  stabilizationMs: 10_000,
};

/** Delays that approximate EC2's published and measured ones. */
export const ec2: Profile = {
  bootMs: 20_000,
  stopMs: 15_000,
  attachMs: 3_000,
  addressMs: 2_000,
  serviceMs: 1_000,
  staleMs: 3_000,
  electionMs: 2_500,
  pruneMs: 8_000,
  stabilizationMs: 10_000,
};
