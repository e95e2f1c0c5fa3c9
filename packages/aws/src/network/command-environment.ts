import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cleanValue, decodeText } from '@moult/service/internal';
import { type Environment, variable } from './variables.js';

/** The variables that Moult, the AWS SDK and their child processes read. Others, such as an image's secrets, are never altered. */
const read =
  /^(ENV|AWS_\w+|MOULT_\w+|(HTTPS?|ALL|NO)_PROXY|SSL_CERT_(FILE|DIR)|NODE_EXTRA_CA_CERTS|TF_(CLI_CONFIG_FILE|PLUGIN_CACHE_DIR|TOKEN_\w+)|SSH_AUTH_SOCK|DOCKER_\w+|APT_CONFIG|HOME|XDG_\w+)$/i;

/**
 * Cleans up a command's environment variables. If `given` is `process.env`, it is changed in place, because the AWS SDK reads it directly.
 * The AWS configuration's `ca_bundle` becomes `AWS_CA_BUNDLE`, because neither the SDK nor Terraform reads that setting.
 */
export function commandEnvironment(given: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const environment = withCaBundle(cleanEnvironment(given));
  if (given !== process.env) return environment;
  for (const [name, value] of Object.entries(environment)) {
    if (value !== undefined && value !== given[name]) process.env[name] = value;
  }
  return process.env;
}

/** Removes stray quotes, spaces and carriage returns from the variables that commands read. */
function cleanEnvironment(environment: Environment): Record<string, string | undefined> {
  const meant = (name: string, value: string | undefined): string | undefined =>
    value === undefined || !read.test(name) ? value : cleanValue(value);
  return Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, meant(name, value)]));
}

function withCaBundle(environment: Record<string, string | undefined>): Record<string, string | undefined> {
  if (variable(environment, 'AWS_CA_BUNDLE') !== undefined) return environment;
  const home = variable(environment, 'HOME') ?? variable(environment, 'USERPROFILE');
  const file =
    variable(environment, 'AWS_CONFIG_FILE') ??
    (home === undefined ? undefined : join(home, '.aws', 'config'));
  const profile =
    variable(environment, 'AWS_PROFILE') ?? variable(environment, 'AWS_DEFAULT_PROFILE') ?? 'default';
  const bundle = file === undefined ? null : caBundleIn(textOf(file), profile);
  if (bundle === null) return environment;
  const path = home !== undefined && bundle.startsWith('~/') ? join(home, bundle.slice(2)) : bundle;
  return { ...environment, AWS_CA_BUNDLE: path };
}

/** A file's text, or empty if it is missing or unreadable. The AWS SDK reports an unreadable one if it needs it. */
function textOf(file: string): string {
  try {
    return decodeText(readFileSync(file));
  } catch {
    return '';
  }
}

/** `ca_bundle` of a profile in the text of an AWS configuration file; null where it has none. Pure. */
function caBundleIn(text: string, profile: string): string | null {
  let section = '';
  let bundle: string | null = null;
  for (const line of text.split(/\r?\n/)) {
    const [, heading] = /^\s*\[([^\]]+)\]/.exec(line) ?? [];
    if (heading !== undefined) section = heading.trim().replace(/^profile\s+["']?(.*?)["']?$/, '$1');
    // An indented line belongs to the setting above it, such as `s3 =`.
    const [, value] = /^ca_bundle\s*=\s*(.*?)\s*(?:\s[#;].*)?$/.exec(line) ?? [];
    if (value !== undefined && value !== '' && section === profile) bundle = value;
  }
  return bundle;
}
