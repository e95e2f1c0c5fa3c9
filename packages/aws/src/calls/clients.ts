import { EC2Client, type EC2ClientConfig } from '@aws-sdk/client-ec2';
import { IAMClient } from '@aws-sdk/client-iam';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { SSMClient } from '@aws-sdk/client-ssm';
import { STSClient } from '@aws-sdk/client-sts';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { OutsideHandler } from '../network/outside-handler.js';
import { type Environment, variable } from '../network/variables.js';
import { hasProxySettings } from '../network/proxy-agent.js';
import { selectedCredentials } from './selected-credentials.js';
import { withBucketAccess } from './bucket-access.js';
import { ClockSkewRetry } from './clock-skew-retry.js';
import { withAllPages } from './all-pages.js';
import { withReadAfterWrite } from './read-after-write.js';
import { ReadRetry } from './read-retry.js';
import { renewInTime } from './renew-in-time.js';

/** Options for all AWS clients. Omitted ones come from the SDK's default provider chain. */
export interface ClientOptions {
  readonly region?: string;
  /** A custom endpoint for all services; also read from `AWS_ENDPOINT_URL`. */
  readonly endpoint?: string;
  readonly credentials?: NonNullable<EC2ClientConfig['credentials']>;
  /** Returns the variables that select the profile and the proxy. Default: this process's. A function, so that no secret is ever serialized with the options. */
  readonly variables?: () => Environment;
}

/** The AWS SDK clients that this package uses. */
export interface Clients {
  /** The EC2 client for mutating calls. SDK retries are disabled, because the engine does its own retrying. */
  readonly ec2: EC2Client;
  /** The EC2 client for read-only calls, which the SDK retries. */
  readonly ec2Reads: EC2Client;
  readonly s3: S3Client;
  readonly ssm: SSMClient;
  readonly iam: IAMClient;
  readonly sts: STSClient;
}

/** The connect timeout (ms), after which the network counts as unreachable. */
const connectionTimeout = 3_000;

/**
 * The timeout of one request (ms). EC2 and S3 respond in well under a second, and a call with all its retries must finish within the
 * engine's call timeout (`callMs`, 20 s).
 */
const requestTimeout = 6_000;

/** Without `throwOnRequestTimeout`, the SDK only prints a warning at the timeout and keeps waiting. */
const direct = { connectionTimeout, requestTimeout, throwOnRequestTimeout: true };

/** The client settings that derive from environment variables: credentials, profile and proxy. */
export type EnvironmentSettings = Pick<EC2ClientConfig, 'credentials' | 'requestHandler' | 'profile'>;

/** A timeout that is long enough for any single EC2 call. */
const anyCallMs = 60_000;

/**
 * The credentials and proxy settings for building your own AWS client. By default the SDK would prefer a profile over a local cloud's keys,
 * and would ignore proxy variables. `requestMs` is the time to the first byte of a response through a proxy.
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
  // The SDK reads only AWS_PROFILE; Terraform and the AWS CLI also read AWS_DEFAULT_PROFILE.
  const profile = meant.kind === 'profile' ? { profile: meant.name } : {};
  const [configFilepath, filepath] = ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE'].map((name) =>
    variable(environment, name),
  );
  const files = { ...(configFilepath && { configFilepath }), ...(filepath && { filepath }) };
  // The proxy settings are passed to the credential provider too, because SSO uses a client of its own that does not inherit them.
  return {
    credentials: renewInTime(
      defaultProvider({
        logger: silent,
        clientConfig: way,
        ...profile,
        ...(environment === process.env ? {} : files),
      }),
    ),
    ...profile,
    ...way,
  };
}

/** Suppresses the SDK's ten-line warning about two credential sources. `credentialsNotice` prints one line instead. */
const silent = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

/**
 * Creates the AWS clients, all with timeouts. Calls such as CreateSnapshot and AttachVolume have no idempotency token, so the SDK must not
 * retry them: an adapter checks the state first, then calls again.
 */
export function newClients(options: ClientOptions = {}): Clients {
  const ec2Reads = withAllPages(
    new EC2Client({ ...clientSettings(options), retryStrategy: new ReadRetry() }),
  );
  // Safety rule: all clients share one cache of credentials, because a run watches and renews only those of `ec2Reads`.
  const { credentials } = ec2Reads.config;
  const common = (): ClientOptions & EnvironmentSettings => clientSettings({ ...options, credentials });
  /** Each service gets its own retry budget, so that errors from one do not reduce the retries of another. */
  const reads = () => ({ ...common(), retryStrategy: new ReadRetry() });
  const s3: S3ClientConfig = {
    ...reads(),
    // Custom endpoints rarely support virtual-hosted bucket names.
    ...(options.endpoint === undefined ? {} : { forcePathStyle: true }),
  };
  return {
    ec2: withAllPages(new EC2Client({ ...common(), retryStrategy: new ClockSkewRetry() })),
    ec2Reads,
    s3: withReadAfterWrite(withBucketAccess(new S3Client(s3))),
    ssm: new SSMClient(reads()),
    iam: withAllPages(new IAMClient(reads())),
    sts: new STSClient(reads()),
  };
}

/** The settings of one client: timeouts, credentials, proxy, and a request handler of its own. */
export function clientSettings({
  variables,
  ...options
}: ClientOptions): ClientOptions & EnvironmentSettings {
  return { requestHandler: direct, ...environmentSettings(variables?.(), requestTimeout), ...options };
}

/** Closes the clients' connections. */
export function closeClients(clients: Clients): void {
  for (const client of Object.values(clients) as readonly { destroy(): void }[]) client.destroy();
}
