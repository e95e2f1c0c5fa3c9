/** Programs that a command starts. `release`: another release of Moult, a program of Node.js. */
export type ChildProgram = 'terraform' | 'npm' | 'release' | 'desktop' | 'ssh';

/** Names that every program needs: where programs and files are, who runs them, in which language and time. */
const everybody =
  /^(PATH|HOME|USER|LOGNAME|SHELL|TERM|LANG|LANGUAGE|LC_\w+|TZ|TMPDIR|TMP|TEMP|XDG_\w+|DBUS_SESSION_BUS_ADDRESS|DISPLAY|WAYLAND_DISPLAY|XAUTHORITY)$/;

/** How a company's network is left, and whose certificates count in it. */
const network =
  /^((HTTP|HTTPS|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR)|NODE_EXTRA_CA_CERTS|NODE_USE_(ENV_PROXY|SYSTEM_CA))$/i;

/**
 * Credentials and the way to AWS, as the SDKs of both Moult and Terraform read them. Not among them is what Terraform alone
 * reads: with `AWS_S3_ENDPOINT` or `AWS_SSE_CUSTOMER_KEY` its state would lie where Moult does not find it.
 */
const aws =
  /^AWS_(ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|CREDENTIAL_EXPIRATION|PROFILE|DEFAULT_PROFILE|REGION|DEFAULT_REGION|CONFIG_FILE|SHARED_CREDENTIALS_FILE|SDK_LOAD_CONFIG|LOGIN_CACHE_DIRECTORY|ROLE_ARN|ROLE_SESSION_NAME|WEB_IDENTITY_TOKEN_FILE|CONTAINER_\w+|EC2_METADATA_\w+|ENDPOINT_URL\w*|IGNORE_CONFIGURED_ENDPOINT_URLS|CA_BUNDLE|USE_FIPS_ENDPOINT|USE_DUALSTACK_ENDPOINT|STS_REGIONAL_ENDPOINTS|MAX_ATTEMPTS|RETRY_MODE|VAULT\w*)$/;

/** A profile may have its credentials from a program (`credential_process`), and that one asks an agent or a key ring. */
const keyring = /^(SSH_AUTH_SOCK|GPG_TTY|GNUPGHOME|PASSWORD_STORE_DIR|SAML2AWS_\w+|OP_\w+|GRANTED_\w+)$/;

/** `terraform` on the PATH may be the shim of a version manager, which reads here which one it is to start. */
const versionManagers = /^(ASDF|MISE|TFENV|TENV)_\w+$/;

/** Where providers come from and how their registry is reached: nothing that changes what Terraform does. */
const providers =
  /^TF_(CLI_CONFIG_FILE|PLUGIN_CACHE_DIR|PLUGIN_CACHE_MAY_BREAK_DEPENDENCY_LOCK_FILE|TOKEN_\w+|REGISTRY_\w+)$/;

/** Registries, proxies and logins of npm. Its other settings, which `npm run` hands down too, are of another folder. */
const npm =
  /^(NPM_TOKEN|NODE_AUTH_TOKEN|npm_config_(registry|userconfig|globalconfig|cache|ca|cafile|cert|key|proxy|https_proxy|noproxy|strict_ssl|_auth\w*|@.+|\/\/.+))$/i;

const moult = /^(ENV|MOULT_\w+)$/;
const desktop = /^(BROWSER|DESKTOP_SESSION|(KDE|GNOME|GTK|QT|MOZ|XMODIFIERS)\w*)$/;

const needs: Readonly<Record<ChildProgram, readonly RegExp[]>> = {
  terraform: [everybody, network, aws, keyring, versionManagers, providers],
  npm: [everybody, network, npm, versionManagers],
  release: [everybody, network, aws, keyring, versionManagers, providers, moult],
  desktop: [everybody, desktop],
  // Its `ProxyCommand` may be anything that leads into a network: `aws ssm start-session`, `nc`.
  ssh: [everybody, network, aws, keyring],
};

/** Names of further variables, with commas in between, for what no list knows: the token of a `credential_process`, say. */
const further = 'MOULT_PASS_VARIABLES';

/**
 * What a program that is started gets of this process's variables: those that it needs, by a list. A shell holds much that is
 * meant for other work, and `TF_WORKSPACE`, `TF_CLI_ARGS` or `TF_DATA_DIR` would have Terraform work on another state. Pure.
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
      // A file of variables with line ends of Windows leaves one at the end of every value.
      value !== undefined && isNeeded(name) ? [[name, value.replace(/[\r\n]+$/, '')]] : [],
    ),
  );
}
