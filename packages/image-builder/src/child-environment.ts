/** Programs of this machine that a build starts. */
export type ChildProgram = 'docker' | 'apt' | 'micromamba' | 'mvn' | 'ssh';

/** Where programs are, who runs them, where their files may lie. No language: their last words stand in English sentences. */
const everybody = /^(PATH|HOME|USER|LOGNAME|TMPDIR|XDG_\w+)$/;

/** How a company's network is left. */
const network = /^((HTTP|HTTPS|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR))$/i;

/**
 * Which engine, how it is reached, and for which processors it is to run images: where and for what this shell's user works with
 * Docker, images are made too.
 */
const engine =
  /^(DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS|TLS_VERIFY|API_VERSION|DEFAULT_PLATFORM|CONTENT_TRUST\w*)|SSH_AUTH_SOCK)$/;

/** A base image may lie in a registry whose login comes from a key ring, or from AWS or Google by a credential helper. */
const registryLogin =
  /^(AWS_\w+|GOOGLE_APPLICATION_CREDENTIALS|CLOUDSDK_\w+|DBUS_SESSION_BUS_ADDRESS|GNUPGHOME|GPG_TTY|PASSWORD_STORE_DIR)$/;

/** Which configuration of apt holds on this machine. */
const apt = /^APT_CONFIG$/;

/** The user's configuration of micromamba: its file, a mirror of the channels, and trusted CAs. */
const micromamba = /^((CONDA|MAMBA)(RC|_CHANNEL_ALIAS|_SSL_VERIFY)|(CURL|REQUESTS)_CA_BUNDLE)$/;

/** The user's Java and options of Maven. Mirrors and proxies are in `~/.m2/settings.xml`. */
const maven = /^(JAVA_HOME|M2_HOME|MAVEN_(OPTS|ARGS))$/;

/** By which a `ProxyCommand` is run. */
const shell = /^SHELL$/;

const needs: Readonly<Record<ChildProgram, readonly RegExp[]>> = {
  docker: [everybody, network, engine, registryLogin],
  apt: [everybody, network, apt],
  micromamba: [everybody, network, micromamba],
  mvn: [everybody, network, maven],
  // Its `ProxyCommand` may be anything that leads into a network: `aws ssm start-session`, `nc`.
  ssh: [everybody, network, engine, registryLogin, shell],
};

/**
 * What a program that is started gets of this process's variables: those that it needs, by a list, and those that
 * `MOULT_PASS_VARIABLES` names, with commas in between. Pure.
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
