/** A contract test that every implementation of an engine interface must pass. It is independent of any test runner. */
export interface Rule {
  readonly name: string;
  readonly run: () => Promise<void>;
}
