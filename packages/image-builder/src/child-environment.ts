/** The local programs that a build runs. */
export type ChildProgram = 'docker' | 'apt' | 'micromamba' | 'mvn' | 'ssh';

/** Variables that every program needs. Locale variables are omitted, because the programs' errors are quoted in English messages. */
const everybody = /^(PATH|HOME|USER|LOGNAME|TMPDIR|XDG_\w+)$/;

/** Proxy and CA settings of a corporate network. */
const network = /^((HTTP|HTTPS|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR))$/i;

/** The user's Docker daemon, connection settings and default platform, so that images are built where the user runs Docker. */
const engine =
  /^(DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS|TLS_VERIFY|API_VERSION|DEFAULT_PLATFORM|CONTENT_TRUST\w*)|SSH_AUTH_SOCK)$/;

/** Registry credentials for pulling a base image: a keyring, or a credential helper of AWS or Google. */
const registryLogin =
  /^(AWS_\w+|GOOGLE_APPLICATION_CREDENTIALS|CLOUDSDK_\w+|DBUS_SESSION_BUS_ADDRESS|GNUPGHOME|GPG_TTY|PASSWORD_STORE_DIR)$/;

/** The location of the host's apt configuration. */
const apt = /^APT_CONFIG$/;

/** The user's configuration of micromamba: its file, a mirror of the channels, and trusted CAs. */
const micromamba = /^((CONDA|MAMBA)(RC|_CHANNEL_ALIAS|_SSL_VERIFY)|(CURL|REQUESTS)_CA_BUNDLE)$/;

/** The user's Java and options of Maven. Mirrors and proxies are in `~/.m2/settings.xml`. */
const maven = /^(JAVA_HOME|M2_HOME|MAVEN_(OPTS|ARGS))$/;

/** The shell that runs an SSH `ProxyCommand`. */
const shell = /^SHELL$/;

const needs: Readonly<Record<ChildProgram, readonly RegExp[]>> = {
  docker: [everybody, network, engine, registryLogin],
  apt: [everybody, network, apt],
  micromamba: [everybody, network, micromamba],
  mvn: [everybody, network, maven],
  // ssh also gets the Docker and AWS variables, because its `ProxyCommand` can be any program, such as `aws ssm start-session` or `nc`.
  ssh: [everybody, network, engine, registryLogin, shell],
};

/**
 * Returns the environment for a child process: the program's allowlisted variables, plus those in the comma-separated
 * `MOULT_PASS_VARIABLES`.
 */
export function childEnvironment(
  program: ChildProgram,
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const named = (environment['MOULT_PASS_VARIABLES'] ?? '').split(',').map((name) => name.trim());
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value !== undefined && (named.includes(name) || needs[program].some((pattern) => pattern.test(name)))
        ? [[name, value]]
        : [],
    ),
  );
}
