import { fromLoginCredentials } from '@aws-sdk/credential-provider-login';
import { OutsideHandler } from '../network/outside-handler.js';
import { type Environment, variable } from '../network/variables.js';
import { hasProxySettings } from '../network/proxy-agent.js';
import { loginVariables } from './login-for-terraform.js';

/** The timeout (ms) for a response from AWS's sign-in service. Terraform allows the whole process one minute. */
const requestMs = 20_000;

/** The expiry is reported this much earlier (ms), so that Terraform never signs a call with credentials that expire in transit. */
const earlierMs = 60_000;

/**
 * Returns the credentials of an `aws login` profile in the `credential_process` format, refreshing them if they are about to expire.
 * Rejects with the SDK's error if the user must log in again. No other source is tried, because it would be another identity.
 * https://docs.aws.amazon.com/sdkref/latest/guide/feature-process-credentials.html
 */
export async function loginCredentials(environment: Environment, now: number): Promise<string> {
  const filepath = variable(environment, loginVariables.credentialsFile);
  const profile = variable(environment, loginVariables.profile);
  const way = hasProxySettings(environment)
    ? { requestHandler: new OutsideHandler(environment, requestMs) }
    : {};
  const credentials = await fromLoginCredentials({
    ...(profile === undefined ? {} : { profile }),
    // Read the user's own credentials file. The file that Terraform's environment names would run this program again as its
    // `credential_process`.
    filepath: filepath ?? '~/.aws/credentials',
    clientConfig: way,
  })();
  const { accessKeyId, secretAccessKey, sessionToken, expiration } = credentials;
  const end = expiration?.getTime() ?? Infinity;
  const told = end - now > 2 * earlierMs ? end - earlierMs : end;
  return JSON.stringify({
    Version: 1,
    AccessKeyId: accessKeyId,
    SecretAccessKey: secretAccessKey,
    SessionToken: sessionToken,
    ...(told === Infinity ? {} : { Expiration: new Date(told).toISOString() }),
  });
}
