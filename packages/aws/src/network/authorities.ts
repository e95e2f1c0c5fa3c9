import { readFileSync, statSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { decodeText } from '@moult/service/internal';
import { type Environment, variable } from './variables.js';

/** The size limit of a CA bundle (bytes). The browsers' whole bundle has a quarter of a megabyte. */
const longestBundle = 16 * 1024 * 1024;

/**
 * The trusted CA certificates if `AWS_CA_BUNDLE` is set, as for the AWS CLI and Terraform; otherwise undefined. The list includes Node's
 * own and `NODE_EXTRA_CA_CERTS`, which Node.js drops when CAs are passed explicitly. Throws an Error that names the variable if its file
 * cannot be read.
 */
export function authoritiesOf(environment: Environment): readonly string[] | undefined {
  const bundle = certificatesIn(environment, 'AWS_CA_BUNDLE');
  if (bundle === undefined) return undefined;
  return [...rootCertificates, bundle, certificatesIn(environment, 'NODE_EXTRA_CA_CERTS') ?? []].flat();
}

/** The PEM certificates in the file that a variable names; undefined if it is unset. Throws an Error that names the variable. */
export function certificatesIn(environment: Environment, name: string): string | undefined {
  const path = variable(environment, name);
  if (path === undefined) return undefined;
  let text: string;
  try {
    if (statSync(path).size > longestBundle) throw new RangeError('it is longer than 16 MiB');
    text = decodeText(readFileSync(path));
  } catch (cause) {
    const because = errorMessage(cause);
    throw new Error(`${name} names ${path}, which cannot be read: ${because}`, { cause });
  }
  if (text.includes('-----BEGIN ')) return text;
  throw new Error(`${name} names ${path}, which holds no certificate in PEM`);
}
