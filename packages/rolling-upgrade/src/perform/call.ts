/**
 * The metadata of every call to a port. `token` is an idempotency token, derived from plan, node, step and attempt. `notAfter` is when the
 * lease expires (ms, on the runner's clock); an adapter must not send the request after that.
 */
export interface Call {
  readonly token: string;
  readonly notAfter: number;
  /** Set for a transfer of leadership in a repair or a rollback, which should skip optional preparations. */
  readonly isUrgent?: true;
}
