/** The programs that a cloud runs. `tool` covers system utilities (`ip`, `losetup`, `mmdebstrap`) and Node.js. */
export type ChildProgram = 'tool' | 'docker' | 'moto';

/** Variables that every program needs. Locale variables are omitted, because the tools' English output is parsed. */
const everybody = /^(PATH|HOME|USER|LOGNAME|TMPDIR)$/;

/** Proxy and CA settings, which apt and Docker need for downloads. */
const network = /^((HTTP|HTTPS|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR))$/i;

/** The location of the host's apt configuration. */
const apt = /^APT_CONFIG$/;

/** Docker's connection and login settings, including keyring and SSH agent access. */
const engine =
  /^(DOCKER_(HOST|CONFIG|CERT_PATH|TLS|TLS_VERIFY|API_VERSION|CONTENT_TRUST\w*)|XDG_RUNTIME_DIR|SSH_AUTH_SOCK|DBUS_SESSION_BUS_ADDRESS|GNUPGHOME|PASSWORD_STORE_DIR)$/;

/**
 * Variables that locate Python and its packages, which moto may depend on. `PYTHONWARNINGS`, `AWS_*` and `MOTO_*` are excluded, because
 * they would change moto's responses.
 */
const python = /^(PYTHONPATH|PYTHONUSERBASE|LD_LIBRARY_PATH|LANG|LC_\w+|(PYENV|ASDF|MISE)_\w+)$/;

const needs: Readonly<Record<ChildProgram, readonly RegExp[]>> = {
  tool: [everybody, network, apt],
  docker: [everybody, network, engine],
  moto: [everybody, python],
};

/** Variables that are always set, overriding the user's shell. */
const fixed: Readonly<Record<ChildProgram, Readonly<Record<string, string>>>> = {
  tool: {},
  // The default context uses `DOCKER_HOST` or the local socket, as instances do. Another context would run moto on a different engine.
  docker: { DOCKER_CONTEXT: 'default' },
  moto: {},
};

/**
 * Returns the allowlisted environment for a child process. Variables such as `NODE_OPTIONS` or `LD_PRELOAD` are meant for other work and
 * are dropped.
 */
export function childEnvironment(
  program: ChildProgram,
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const needed = Object.entries(environment).flatMap(([name, value]) =>
    value !== undefined && needs[program].some((pattern) => pattern.test(name))
      ? [[name, value] as const]
      : [],
  );
  return { ...Object.fromEntries(needed), ...fixed[program] };
}
