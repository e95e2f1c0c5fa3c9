/** Programs that a command starts. `release` is another release of Moult, which runs on Node.js. */
export type ChildProgram = 'terraform' | 'npm' | 'release' | 'desktop' | 'ssh';

/** Variables that every program needs: paths, user, locale and time zone. */
const everybody =
  /^(PATH|HOME|USER|LOGNAME|SHELL|TERM|LANG|LANGUAGE|LC_\w+|TZ|TMPDIR|TMP|TEMP|XDG_\w+|DBUS_SESSION_BUS_ADDRESS|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY)$/;

/** Proxies and trusted CA certificates. */
const network =
  /^((HTTP|HTTPS|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR)|NODE_EXTRA_CA_CERTS|NODE_USE_(ENV_PROXY|SYSTEM_CA))$/i;

/**
 * Credentials and endpoints that the AWS SDKs of both Moult and Terraform read. Terraform-only variables are excluded: with `AWS_S3_ENDPOINT` or
 * `AWS_SSE_CUSTOMER_KEY`, Moult could not read Terraform's state.
 */
const aws =
  /^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|CREDENTIAL_EXPIRATION|PROFILE|DEFAULT_PROFILE|REGION|DEFAULT_REGION|CONFIG_FILE|SHARED_CREDENTIALS_FILE|SDK_LOAD_CONFIG|LOGIN_CACHE_DIRECTORY|ROLE_ARN|ROLE_SESSION_NAME|WEB_IDENTITY_TOKEN_FILE|CONTAINER_\w+|EC2_METADATA_\w+|ENDPOINT_URL\w*|IGNORE_CONFIGURED_ENDPOINT_URLS|CA_BUNDLE|USE_FIPS_ENDPOINT|USE_DUALSTACK_ENDPOINT|STS_REGIONAL_ENDPOINTS|MAX_ATTEMPTS|RETRY_MODE|VAULT\w*)$/;

/** The variables of SSH agents and keyrings, which an AWS profile's `credential_process` may need. */
const keyring = /^(SSH_AUTH_SOCK|GPG_TTY|GNUPGHOME|PASSWORD_STORE_DIR|SAML2AWS_\w+|OP_\w+|GRANTED_\w+)$/;

/** The variables of version managers, because `terraform` on the PATH may be a shim that reads them. */
const versionManagers = /^(ASDF|MISE|TFENV|TENV)_\w+$/;

/** Terraform's variables for provider downloads and registry access. None of them changes a plan. */
const providers =
  /^TF_(CLI_CONFIG_FILE|PLUGIN_CACHE_DIR|PLUGIN_CACHE_MAY_BREAK_DEPENDENCY_LOCK_FILE|TOKEN_\w+|REGISTRY_\w+)$/;

/** npm's registries, proxies and credentials. Other settings inherited from `npm run` belong to another project. */
const npm =
  /^(NPM_TOKEN|NODE_AUTH_TOKEN|npm_config_(registry|userconfig|globalconfig|cache|ca|cafile|cert|key|proxy|https_proxy|noproxy|strict_ssl|_auth\w*|@.+|\/\/.+))$/i;

const moult = /^(ENV|MOULT_\w+)$/;
const desktop = /^(BROWSER|DESKTOP_SESSION|(KDE|GNOME|GTK|QT|MOZ|XMODIFIERS)\w*)$/;

const needs: Readonly<Record<ChildProgram, readonly RegExp[]>> = {
  terraform: [everybody, network, aws, keyring, versionManagers, providers],
  npm: [everybody, network, npm, versionManagers],
  release: [everybody, network, aws, keyring, versionManagers, providers, moult],
  desktop: [everybody, desktop],
  // ssh also gets the AWS variables, because a `ProxyCommand` may be any program, such as `aws ssm start-session`.
  ssh: [everybody, network, aws, keyring],
};

/** Lists further variables to pass, separated by commas; for example the token of a `credential_process`. */
const further = 'MOULT_PASS_VARIABLES';

/**
 * Filters the environment of a child process by an allowlist. Inherited variables such as `TF_WORKSPACE`, `TF_CLI_ARGS` or `TF_DATA_DIR` would make
 * Terraform work on another state. Pure.
 */
export function childEnvironment(
  program: ChildProgram,
  environment: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const named = (environment[further] ?? '').split(',').map((name) => name.trim());
  const isNeeded = (name: string): boolean =>
    needs[program].some((pattern) => pattern.test(name)) || (named.includes(name) && !name.startsWith('TF_'));
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      // Strips the carriage return that an env file with Windows line endings leaves after every value.
      value !== undefined && isNeeded(name) ? [[name, value.replace(/[\r\n]+$/, '')]] : [],
    ),
  );
}
