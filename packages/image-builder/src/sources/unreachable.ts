/** A source could not be downloaded. The message is a phrase that does not include the source's name. */
export class Unreachable extends Error {
  override readonly name = 'Unreachable';
  /** Whether the server answered that it has no such file. */
  readonly isMissing: boolean;
  constructor(
    message: string,
    { isMissing = false, ...options }: ErrorOptions & { readonly isMissing?: boolean } = {},
  ) {
    super(message, options);
    this.isMissing = isMissing;
  }
}
