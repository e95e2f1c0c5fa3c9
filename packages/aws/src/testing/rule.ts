/** A contract test for a port, independent of any test runner. */
export interface Rule {
  readonly name: string;
  readonly run: () => Promise<void>;
}
