import { expect, test } from 'vitest';
import { childEnvironment, type ChildProgram } from './child-environment.js';

const names = (program: ChildProgram, environment: Readonly<Record<string, string>>): readonly string[] =>
  Object.keys(childEnvironment(program, environment));

const given = (...list: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(list.map((name) => [name, 'x']));

// Safety rule: each of these variables would change Terraform's state location, behaviour or output format.
test.each([
  'TF_WORKSPACE',
  'TF_CLI_ARGS',
  'TF_CLI_ARGS_plan',
  'TF_CLI_ARGS_init',
  'TF_DATA_DIR',
  'TF_LOG',
  'TF_LOG_PATH',
  'TF_INPUT',
  'TF_VAR_region',
  'TF_REATTACH_PROVIDERS',
  'TF_AWS_DEFAULT_TAGS_owner',
  'AWS_S3_ENDPOINT',
  'AWS_SSE_CUSTOMER_KEY',
])("the user's %s reaches neither Terraform nor another release that starts it", (name) => {
  expect(names('terraform', given(name, 'PATH'))).toEqual(['PATH']);
  expect(names('release', given(name, 'PATH'))).toEqual(['PATH']);
  expect(names('terraform', { ...given(name), MOULT_PASS_VARIABLES: name })).toEqual(
    name.startsWith('TF_') ? [] : [name],
  );
});

test('Terraform gets the AWS and provider variables, and no secrets of other programs', () => {
  const needed = given(
    'PATH',
    'HOME',
    'LC_ALL',
    'https_proxy',
    'NO_PROXY',
    'SSL_CERT_FILE',
    'AWS_PROFILE',
    'AWS_CA_BUNDLE',
    'AWS_ENDPOINT_URL',
    'AWS_ENDPOINT_URL_S3',
    'AWS_WEB_IDENTITY_TOKEN_FILE',
    'SSH_AUTH_SOCK',
    'TF_PLUGIN_CACHE_DIR',
    'TF_TOKEN_app_terraform_io',
    'ASDF_DATA_DIR',
  );
  const others = given('GITHUB_TOKEN', 'DATABASE_URL', 'NODE_OPTIONS', 'LD_PRELOAD', 'npm_config_dry_run');
  expect(childEnvironment('terraform', { ...needed, ...others })).toEqual(needed);
});

test('a variable outside the allowlist is passed on if MOULT_PASS_VARIABLES names it', () => {
  const environment = { VAULT_ADDR: 'x', VAULT_TOKEN: 'y', MOULT_PASS_VARIABLES: 'VAULT_ADDR, VAULT_TOKEN' };
  expect(names('terraform', environment)).toEqual(['VAULT_ADDR', 'VAULT_TOKEN']);
  expect(names('terraform', given('VAULT_ADDR'))).toEqual([]);
});

test('npm gets registries and credentials, but no settings of the calling project', () => {
  const settings = [
    'npm_config_registry',
    'npm_config_@acme:registry',
    'npm_config_//npm.acme.test/:_authToken',
  ];
  expect(
    names('npm', given(...settings, 'npm_config_workspace', 'npm_config_global', 'AWS_PROFILE')),
  ).toEqual(settings);
});

test('a trailing carriage return from an env file is not passed on', () => {
  expect(childEnvironment('terraform', { AWS_REGION: 'eu-west-1\r' })).toEqual({ AWS_REGION: 'eu-west-1' });
});
