import { type Environment, variable } from '../network/variables.js';

/** Access keys from environment variables. */
interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

/** The source of credentials that the environment variables select. */
export type SelectedCredentials =
  | {
      readonly kind: 'keys';
      readonly credentials: Keys;
      /** The name of an AWS profile that is also set, but is ignored in favor of the access keys. */
      readonly passedOver: string | null;
    }
  | {
      readonly kind: 'profile';
      readonly name: string;
      /** An access key id that is also set, but is ignored in favor of the profile. */
      readonly passedOver: string | null;
    }
  /** Neither a profile nor access keys are set, so the SDK's default chain applies: the default profile, an instance role and so on. */
  | { readonly kind: 'search' };

/**
 * Selects the source of credentials. On AWS, `AWS_PROFILE` takes precedence over access keys, as in the JavaScript SDK. With a custom
 * endpoint such as a local cloud, access keys take precedence, as in the AWS CLI. Pure.
 */
export function selectedCredentials(environment: Environment): SelectedCredentials {
  const of = (name: string): string | undefined => variable(environment, name);
  const profile = of('AWS_PROFILE') ?? of('AWS_DEFAULT_PROFILE') ?? null;
  const accessKeyId = of('AWS_ACCESS_KEY_ID');
  const secretAccessKey = of('AWS_SECRET_ACCESS_KEY');
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    return profile === null ? { kind: 'search' } : { kind: 'profile', name: profile, passedOver: null };
  }
  const counted = of('AWS_ENDPOINT_URL') === undefined ? of('AWS_PROFILE') : undefined;
  if (counted !== undefined) return { kind: 'profile', name: counted, passedOver: accessKeyId };
  const sessionToken = of('AWS_SESSION_TOKEN');
  const expiration = new Date(of('AWS_CREDENTIAL_EXPIRATION') ?? '');
  const credentials: Keys = {
    accessKeyId,
    secretAccessKey,
    ...(sessionToken === undefined ? {} : { sessionToken }),
    ...(Number.isNaN(expiration.getTime()) ? {} : { expiration }),
  };
  return { kind: 'keys', credentials, passedOver: profile };
}

/**
 * The environment overrides that make a child process use the same credentials, by clearing the ignored source. Otherwise Terraform and the
 * AWS CLI would prefer the keys, or fail on a profile that does not exist. Pure.
 */
export function variablesFor(meant: SelectedCredentials): Readonly<Record<string, string>> {
  if (meant.kind === 'search' || meant.passedOver === null) return {};
  return meant.kind === 'keys'
    ? { AWS_PROFILE: '', AWS_DEFAULT_PROFILE: '' }
    : { AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '', AWS_SESSION_TOKEN: '' };
}

/** A notice that says which credentials are used if both a profile and keys are set; otherwise null. Pure. */
export function credentialsNotice(meant: SelectedCredentials): string | null {
  if (meant.kind !== 'profile' || meant.passedOver === null) return null;
  return `credentials: profile ${meant.name} of AWS_PROFILE is used, not the access key ${meant.passedOver} of AWS_ACCESS_KEY_ID`;
}
