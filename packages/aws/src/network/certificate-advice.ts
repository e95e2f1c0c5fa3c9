/**
 * Node's error codes for an unknown certificate authority, usually that of a corporate TLS-inspecting proxy.
 * https://nodejs.org/api/tls.html#x509-certificate-error-codes
 */
const unknownAuthority: ReadonlySet<unknown> = new Set([
  'CERT_UNTRUSTED',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** The limit for following `cause`, which may be circular. */
const deepest = 8;

/** Advice for an error that was caused by an unknown certificate authority; null for any other error. Pure. */
export function certificateAdvice(error: unknown): string | null {
  let cause = error;
  for (let depth = 0; depth < deepest && cause instanceof Error; depth += 1) {
    if ('code' in cause && unknownAuthority.has(cause.code))
      return 'set AWS_CA_BUNDLE to a PEM file that has the certificate authority of your network';
    ({ cause } = cause);
  }
  return null;
}
