import { errorMessage } from '../error-message.js';
import type { SharedAccount } from '../moto/client.js';
import type { StartOptions } from '../options.js';
import { ApiError } from '../protocol/error.js';

/** Whether a service is global. IAM and STS are shared by all regions of an account; other services are regional. */
export function isGlobal(service: string): boolean {
  return service === 'iam' || service === 'sts';
}

/** The result of looking up an access key in the shared account. */
type KeyHolder = { readonly kind: 'known'; readonly principal: string } | { readonly kind: 'expired' };

/** Connects to the cloud whose account this cloud will share. Throws if that cloud does not know the key. */
export async function openSharedAccount(of: StartOptions['accountOf']): Promise<SharedAccount | undefined> {
  if (of === undefined) return undefined;
  const account = { port: Number(new URL(of.endpoint).port), accessKeyId: of.credentials.accessKeyId };
  const holder = await findKeyHolder(account, account.accessKeyId);
  if (holder?.kind === 'known') return account;
  throw new Error(`The cloud at ${of.endpoint} does not know the key ${account.accessKeyId}.`);
}

/** Looks up an access key in the cloud that hosts the account's IAM. Returns undefined for an unknown key. */
export async function findKeyHolder(
  { port }: SharedAccount,
  accessKeyId: string,
): Promise<KeyHolder | undefined> {
  const scope = `${accessKeyId}/20200101/us-east-1/sts/aws4_request`;
  const answer = await fetch(`http://127.0.0.1:${port}/`, {
    method: 'POST',
    headers: {
      authorization: `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host, Signature=0`,
      'content-type': 'application/x-www-form-urlencoded',
    },
    body: 'Action=GetCallerIdentity&Version=2011-06-15',
    signal: AbortSignal.timeout(10_000),
  }).catch((cause: unknown) => {
    throw gone(port, cause);
  });
  const text = await answer.text();
  if (answer.ok) return { kind: 'known', principal: /<Arn>([^<]+)<\/Arn>/.exec(text)?.[1] ?? 'account' };
  return text.includes('<Code>ExpiredToken</Code>') ? { kind: 'expired' } : undefined;
}

function gone(port: number, cause: unknown): ApiError {
  const why = errorMessage(cause);
  const message = `The cloud that hosts this account's IAM, at http://127.0.0.1:${port}, is unreachable (${why}). Restart both clouds.`;
  return new ApiError('ServiceUnavailable', message, 503);
}
