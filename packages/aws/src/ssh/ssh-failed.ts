/** Why an SSH login failed. `host-key` is never retried, because it may indicate an attack. */
export type SshFailure = 'unreachable' | 'host-key' | 'authentication';

/** A failed SSH login. The message names the host and the likely cause. */
export class SshFailed extends Error {
  override readonly name = 'SshFailed';
  readonly failure: SshFailure;
  /** Whether a retry may succeed. It never does with an unreadable private key or a mismatched host key. */
  readonly repeating: 'may-help' | 'is-useless';
  constructor(
    failure: SshFailure,
    message: string,
    options?: ErrorOptions & { readonly repeating?: SshFailed['repeating'] },
  ) {
    super(message, options);
    this.failure = failure;
    this.repeating = options?.repeating ?? (failure === 'host-key' ? 'is-useless' : 'may-help');
  }
}
