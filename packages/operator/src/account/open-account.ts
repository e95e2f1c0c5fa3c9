import { certificateAdvice, type Clients, closeClients, readCallerIdentity } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { newClients } from '@moult/aws';
import type { CloudAccess } from './cloud-access.js';

/** Creates a cloud's clients, whose connections are closed when they are disposed. */
export function openClients({ client }: Pick<CloudAccess, 'client'>): Clients & Disposable {
  const clients = newClients(client);
  return { ...clients, [Symbol.dispose]: () => closeClients(clients) };
}

/** Returns the id of the credentials' account. Throws {@link CommandFailed} (1) if they are missing or rejected. */
export async function readAccountId({ sts }: Clients, cloud: CloudAccess): Promise<string> {
  try {
    return (await readCallerIdentity(sts)).account;
  } catch (error) {
    throw credentialsFailed(error, cloud);
  }
}

/** Converts an error from a command's first AWS request into a failure that blames either the network or the credentials. */
export function credentialsFailed(error: unknown, cloud?: CloudAccess): CommandFailed {
  const because = errorMessage(error);
  const where = cloud?.client.endpoint ?? 'AWS';
  if (!isAboutCredentials(error)) {
    const advice = certificateAdvice(error);
    const next = advice === null ? '' : `; ${advice}`;
    return CommandFailed.of('endpoint-unreachable', 1, `${where} cannot be reached: ${because}${next}.`);
  }
  return CommandFailed.of(
    'authentication-failed',
    1,
    `Authentication with ${where} failed: ${because}; check the AWS credentials.`,
    'aws sts get-caller-identity',
  );
}

/** Whether an error concerns the credentials: AWS rejected the request, or no credentials were found. Any other error is a network error. */
function isAboutCredentials(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { $metadata } = error as { readonly $metadata?: { readonly httpStatusCode?: number } };
  return $metadata?.httpStatusCode !== undefined || /Credential|Token|Signature/.test(error.name);
}
