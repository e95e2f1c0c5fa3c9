import { childEnvironment } from '@moult/operator/internal';

type Variables = Readonly<Record<string, string | undefined>>;

/**
 * The environment variables passed to git and other system tools. An inherited `GIT_DIR`, for example, would make git report another
 * commit. Pure.
 */
export function toolEnvironment(environment: Variables): Record<string, string> {
  return pickVariables(/^(PATH|HOME|USER|LOGNAME|TMPDIR)$/, environment);
}

/**
 * The environment variables passed to Node.js programs of this workspace: those that Moult passes on when it starts a release's command,
 * plus `DOCKER_HOST`. Pure.
 */
export function sourcesEnvironment(environment: Variables): Record<string, string> {
  return { ...childEnvironment('release', environment), ...pickVariables(/^DOCKER_HOST$/, environment) };
}

function pickVariables(needed: RegExp, environment: Variables): Record<string, string> {
  return Object.fromEntries(
    Object.entries(environment).flatMap(([name, value]) =>
      value !== undefined && needed.test(name) ? [[name, value]] : [],
    ),
  );
}
