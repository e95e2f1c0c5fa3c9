/**
 * Variables to unset. A profile overrides keys in some AWS clients (the JavaScript SDK) but not in others (CLI, Terraform), and an old
 * session token or expiry would be combined with this cloud's keys.
 */
const conflictingVariables = [
  'AWS_PROFILE',
  'AWS_DEFAULT_PROFILE',
  'AWS_SESSION_TOKEN',
  'AWS_CREDENTIAL_EXPIRATION',
];

/** Adds loopback to NO_PROXY, because a proxy cannot reach it. Both spellings are set, since some clients read only one. */
const noProxyScript = `NO_PROXY="\${NO_PROXY:-\${no_proxy:-}}"
case ",$NO_PROXY," in *,127.0.0.1,*) ;; *) NO_PROXY="\${NO_PROXY:+$NO_PROXY,}127.0.0.1,localhost" ;; esac
export NO_PROXY no_proxy="$NO_PROXY"
`;

/** Environment variables as lines that a POSIX shell evaluates: `eval "$(local-cloud up …)"` style. */
export function shellExports(env: Readonly<Record<string, string>>): string {
  const exports = Object.entries(env).map(
    ([name, value]) => `export ${name}='${value.replaceAll("'", String.raw`'\''`)}'\n`,
  );
  return [`unset ${conflictingVariables.join(' ')}\n`, noProxyScript, ...exports].join('');
}
