/** A source could not be downloaded. The message is a phrase that does not include the source's name. */
export class Unreachable extends Error {
  override readonly name = 'Unreachable';
  /** The HTTP error status; undefined if there was no response. */
  readonly status: number | undefined;
  constructor(message: string, { status, ...options }: ErrorOptions & { readonly status?: number } = {}) {
    super(message, options);
    this.status = status;
  }
}
