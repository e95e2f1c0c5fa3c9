import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseKnownFiles } from '@smithy/core/config';
import { variable } from '../network/variables.js';

/** The environment variables that configure the `credential_process` that Terraform starts. */
export const loginVariables = {
  node: 'MOULT_LOGIN_NODE',
  program: 'MOULT_LOGIN_PROGRAM',
  profile: 'MOULT_LOGIN_PROFILE',
  /** The user's own credentials file; empty for the default one. */
  credentialsFile: 'MOULT_LOGIN_CREDENTIALS_FILE',
} as const;

/** The path of the credential process. It is the compiled JavaScript even if this file runs from source, because plain Node.js starts it. */
const program = fileURLToPath(new URL('../../dist/calls/login-process.js', import.meta.url));

/**
 * Adapts an environment for Terraform, which cannot read `aws login` profiles. It writes a credentials file to `folder` whose
 * `credential_process` fetches and refreshes them; the file holds no secret. Other environments are returned unchanged.
 * https://github.com/hashicorp/aws-sdk-go-base/issues/1433
 */
export async function withLoginProcess(
  environment: Readonly<Record<string, string>>,
  folder: string,
): Promise<Readonly<Record<string, string>>> {
  const hasKeys = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'].every(
    (name) => variable(environment, name) !== undefined,
  );
  if (hasKeys) return environment;
  const filepath = variable(environment, 'AWS_SHARED_CREDENTIALS_FILE');
  const configFilepath = variable(environment, 'AWS_CONFIG_FILE');
  const profiles = await parseKnownFiles({
    ...(filepath === undefined ? {} : { filepath }),
    ...(configFilepath === undefined ? {} : { configFilepath }),
    ignoreCache: true,
  });
  const named = variable(environment, 'AWS_PROFILE') ?? variable(environment, 'AWS_DEFAULT_PROFILE');
  const profile = loginProfile(profiles, named ?? 'default');
  if (profile === null) return environment;
  const file = join(resolve(folder), 'aws-login');
  await mkdir(folder, { recursive: true, mode: 0o700 });
  // The command takes its paths from environment variables, so that they need no quoting for both the credentials file and the shell.
  const command = `exec "$${loginVariables.node}" --no-warnings "$${loginVariables.program}" credentials`;
  await writeFile(file, `[${profile}]\ncredential_process = ${command}\n`, { mode: 0o600 });
  return {
    ...environment,
    AWS_SHARED_CREDENTIALS_FILE: file,
    [loginVariables.node]: process.execPath,
    [loginVariables.program]: program,
    [loginVariables.profile]: profile,
    [loginVariables.credentialsFile]: filepath ?? '',
  };
}

/** The settings of the AWS configuration files, by profile. */
type Profiles = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>;

/** The `aws login` profile that provides a profile's credentials, directly or through `source_profile`; null for any other source. */
function loginProfile(profiles: Profiles, named: string): string | null {
  const seen = new Set<string>();
  let name = named;
  while (!seen.has(name)) {
    seen.add(name);
    const profile: NonNullable<Profiles[string]> = profiles[name] ?? {};
    const isRead = profile['aws_access_key_id'] ?? profile['credential_process'] ?? profile['sso_session'];
    if (profile['source_profile'] === undefined)
      return profile['login_session'] !== undefined && isRead === undefined ? name : null;
    name = profile['source_profile'];
  }
  return null;
}
