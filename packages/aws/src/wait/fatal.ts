/**
 * The error codes that waiting cannot fix: credentials, permissions, and a closed endpoint.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html
 */
const fatalCodes: ReadonlySet<string> = new Set([
  'AuthFailure',
  'Blocked',
  'CredentialsProviderError',
  'EndpointGone',
  'ExpiredToken',
  'ExpiredTokenException',
  'InvalidAccessKeyId',
  'InvalidClientTokenId',
  'MissingAuthenticationToken',
  'OptInRequired',
  'PendingVerification',
  'RequestExpired',
  'RequestInTheFuture',
  'RequestTimeTooSkewed',
  'SignatureDoesNotMatch',
  'UnauthorizedOperation',
  'UnrecognizedClientException',
]);

/** Whether an AWS client error is permanent, so that retrying is pointless. */
export function isFatalAwsError(error: unknown): boolean {
  return error instanceof Error && fatalCodes.has(error.name);
}
