import {
  type ClientOptions,
  selectedCredentials,
  credentialsNotice,
  variable,
  variablesFor,
} from '@moult/aws';

/** The cloud a command works on: AWS, or an endpoint that speaks like it. */
export interface CloudAccess {
  readonly kind: 'aws' | 'local';
  readonly client: ClientOptions;
  /** What terraform needs in addition to the process's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Settings of terraform's S3 backend that this cloud needs. */
  readonly backend: readonly string[];
  /** For the operator, who named two sources of credentials: which one counts. */
  readonly notice?: string;
}

/** Keys and endpoint of a local cloud, as one that was started or found gives them. */
export interface LocalEndpoint {
  readonly endpoint: string;
  readonly region: string;
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string };
}

/** Terraform's own checks that only AWS's endpoints pass; none of them is about safety. */
const elsewhere = [
  'use_path_style=true',
  'skip_credentials_validation=true',
  'skip_requesting_account_id=true',
];

/**
 * AWS itself, or the endpoint that `AWS_ENDPOINT_URL` names, with the credentials that the environment means: the same for us and
 * for terraform.
 */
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
  return { kind: 'local', client: { ...client, endpoint }, env, backend: elsewhere };
}

/** A local cloud of whose keys the environment knows nothing. */
export function accessTo({ endpoint, region, credentials }: LocalEndpoint): CloudAccess {
  return {
    kind: 'local',
    client: { endpoint, region, credentials },
    env: {
      AWS_ENDPOINT_URL: endpoint,
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
      AWS_REGION: region,
      // What the shell has of other credentials must not stand beside these.
      AWS_SESSION_TOKEN: '',
      AWS_PROFILE: '',
      AWS_DEFAULT_PROFILE: '',
    },
    backend: elsewhere,
  };
}
