import { EC2Client, type EC2ClientConfig } from '@aws-sdk/client-ec2';
import { IAMClient } from '@aws-sdk/client-iam';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { SSMClient } from '@aws-sdk/client-ssm';
import { STSClient } from '@aws-sdk/client-sts';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { OutsideHandler } from '../network/outside-handler.js';
import type { Environment } from '../network/variables.js';
import { hasProxySettings } from '../network/proxy-agent.js';
import { selectedCredentials } from './selected-credentials.js';
import { withBucketAccess } from './bucket-access.js';
import { ClockSkewRetry } from './clock-skew-retry.js';
import { ReadRetry } from './read-retry.js';

/** What every client is made with; what is left out comes from the standard AWS chain. */
export interface ClientOptions {
  readonly region?: string;
  /** Another EC2, S3 and SSM than those of AWS; also read from `AWS_ENDPOINT_URL`. */
  readonly endpoint?: string;
  readonly credentials?: NonNullable<EC2ClientConfig['credentials']>;
}

/** The clients the adapters work with. */
export interface Clients {
  /** For calls that change something: tried once, because the run itself is the loop that tries again. */
  readonly ec2: EC2Client;
  /** For calls that only look. */
  readonly ec2Reads: EC2Client;
  readonly s3: S3Client;
  readonly ssm: SSMClient;
  readonly iam: IAMClient;
  readonly sts: STSClient;
}

/** A network that takes longer than this to connect is not there. */
const connectionTimeout = 3_000;

/** EC2 and S3 answer in well under a second; a call must end below the engine's `callMs` (20 s), tries included. */
const requestTimeout = 6_000;

/** Without `throwOnRequestTimeout` the SDK only prints a warning and goes on waiting. */
const direct = { connectionTimeout, requestTimeout, throwOnRequestTimeout: true };

/** What an environment says of credentials and of the way to AWS, as settings of a client. */
export type EnvironmentSettings = Pick<EC2ClientConfig, 'credentials' | 'requestHandler' | 'profile'>;

/** Long enough for any one call of EC2. */
const anyCallMs = 60_000;

/**
 * Credentials and the way to AWS as an environment means them, for a client of one's own: left alone it would take a profile
 * where the keys of a local cloud are meant, and would know nothing of a proxy. `requestMs`: how long an answer behind a proxy may
 * take to begin.
 */
export function environmentSettings(
  environment: Environment = process.env,
  requestMs: number = anyCallMs,
): EnvironmentSettings {
  const meant = selectedCredentials(environment);
  const way = hasProxySettings(environment)
    ? { requestHandler: new OutsideHandler(environment, requestMs) }
    : {};
  if (meant.kind === 'keys') return { credentials: meant.credentials, ...way };
  // The SDK knows AWS_PROFILE alone; Terraform and the AWS CLI follow AWS_DEFAULT_PROFILE too.
  const profile = meant.kind === 'profile' ? { profile: meant.name } : {};
  // A login by SSO has a client of its own, which inherits nothing.
  return {
    credentials: defaultProvider({ logger: silent, clientConfig: way, ...profile }),
    ...profile,
    ...way,
  };
}

/** Of two sources the SDK says in ten lines which one it takes; `credentialsNotice` does in one. */
const silent = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

/**
 * Makes clients whose every call has an end. CreateSnapshot, AttachVolume and their like take no idempotency token, so
 * the SDK must not repeat them on its own: an adapter looks first, then calls again.
 */
export function newClients(options: ClientOptions = {}): Clients {
  const common = (): ClientOptions & EnvironmentSettings => clientSettings(options);
  /** A budget of retries for each service: what one refuses is no reason to be less patient with another. */
  const reads = () => ({ ...common(), retryStrategy: new ReadRetry() });
  const s3: S3ClientConfig = {
    ...reads(),
    // An endpoint of one's own seldom answers to a host name per bucket.
    ...(options.endpoint === undefined ? {} : { forcePathStyle: true }),
  };
  return {
    ec2: new EC2Client({ ...common(), retryStrategy: new ClockSkewRetry() }),
    ec2Reads: new EC2Client(reads()),
    s3: withBucketAccess(new S3Client(s3)),
    ssm: new SSMClient(reads()),
    iam: new IAMClient(reads()),
    sts: new STSClient(reads()),
  };
}

/** The settings of one client: timeouts, credentials, proxy, and a request handler of its own. */
export function clientSettings(options: ClientOptions): ClientOptions & EnvironmentSettings {
  return { requestHandler: direct, ...environmentSettings(process.env, requestTimeout), ...options };
}

/** Closes the clients' connections. */
export function closeClients(clients: Clients): void {
  for (const client of Object.values(clients) as readonly { destroy(): void }[]) client.destroy();
}
