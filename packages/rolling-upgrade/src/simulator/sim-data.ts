/** Which members of the simulated service have converted data, and which still have the old data. */
export class SimData {
  /** Nodes that use converted data. */
  readonly converted: Set<string> = new Set<string>();
  /** Nodes whose data was converted in place, which leaves none to go back to. */
  readonly convertedInPlace: Set<string> = new Set<string>();
  /** Nodes that have returned to old data which they no longer had, until a leader has given them a copy. */
  readonly withoutData: Set<string> = new Set<string>();
  /** Which of the other members is converted together with the leader, counted from zero. Null for an image that converts none. */
  successor: number | null = 0;

  convertInPlace(leader: string, others: readonly string[]): void {
    if (this.converted.has(leader)) return;
    this.convertedInPlace.clear();
    for (const name of [leader, ...others.filter((_, index) => index === this.successor)]) {
      this.converted.add(name);
      this.convertedInPlace.add(name);
    }
  }

  restore(node: string): void {
    if (this.converted.delete(node) && this.convertedInPlace.has(node)) this.withoutData.add(node);
  }

  keepsOldData(node: string): boolean {
    return this.converted.has(node) && !this.convertedInPlace.has(node);
  }

  mayLead(node: string): boolean {
    if (this.withoutData.has(node)) return false;
    const isConversionKept = [...this.convertedInPlace].every((one) => this.converted.has(one));
    return this.convertedInPlace.size === 0 || this.converted.has(node) === isConversionKept;
  }
}
