/** The quorum size: the smallest majority of `voters`. */
export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** How many voters may fail without losing the quorum. */
export function toleranceOf(voters: number): number {
  return voters - quorumOf(voters);
}
