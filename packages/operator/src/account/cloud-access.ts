import {
  type ClientOptions,
  selectedCredentials,
  credentialsNotice,
  variable,
  variablesFor,
} from '@moult/aws/internal';

/** The cloud that a command works on: AWS, or an AWS-compatible endpoint. */
export interface CloudAccess {
  readonly kind: 'aws' | 'local';
  readonly client: ClientOptions;
  /** Variables that Terraform needs in addition to the process's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Settings of terraform's S3 backend that this cloud needs. */
  readonly backend: readonly string[];
  /** A message that tells the operator which AWS credentials are used, if the environment has two sets. */
  readonly notice?: string;
}

/** The endpoint and credentials of a running local cloud. */
export interface LocalEndpoint {
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
}

/** Settings of Terraform's S3 backend for endpoints other than AWS. The skipped checks pass only on AWS, and none concerns safety. */
const elsewhere = [
  'use_path_style=true',
  'skip_credentials_validation=true',
  'skip_requesting_account_id=true',
];

/** Access to AWS, or to the endpoint in `AWS_ENDPOINT_URL`. Moult and Terraform use the same credentials from the environment. */
export function accessFrom(
  environment: Readonly<Record<string, string | undefined>>,
  region: string,
): CloudAccess {
  const endpoint = variable(environment, 'AWS_ENDPOINT_URL');
  const meant = selectedCredentials(environment);
  const env = { AWS_REGION: region, ...variablesFor(meant) };
  const client = meant.kind === 'keys' ? { region, credentials: meant.credentials } : { region };
  if (endpoint === undefined) {
    const notice = credentialsNotice(meant);
    return { kind: 'aws', client, env, backend: [], ...(notice === null ? {} : { notice }) };
  }
  // Terraform's AWS provider ignores AWS_ENDPOINT_URL when it exchanges a web identity token for credentials.
  const sts = { AWS_ENDPOINT_URL_STS: variable(environment, 'AWS_ENDPOINT_URL_STS') ?? endpoint };
  return { kind: 'local', client: { ...client, endpoint }, env: { ...env, ...sts }, backend: elsewhere };
}

/** The environment variables of the command that works on a cloud. Its child processes get a selection of them. */
export function commandVariables({
  client,
}: Partial<Pick<CloudAccess, 'client'>>): Readonly<Record<string, string | undefined>> {
  return client?.variables?.() ?? process.env;
}

/** Access to a local cloud whose credentials are not in the environment. */
export function accessTo({ endpoint, region, credentials }: LocalEndpoint): CloudAccess {
  return {
    kind: 'local',
    client: { endpoint, region, credentials },
    env: {
      AWS_ENDPOINT_URL: endpoint,
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
      AWS_REGION: region,
      // Clear any other credentials that the shell has set.
      AWS_SESSION_TOKEN: '',
      AWS_PROFILE: '',
      AWS_DEFAULT_PROFILE: '',
    },
    backend: elsewhere,
  };
}
