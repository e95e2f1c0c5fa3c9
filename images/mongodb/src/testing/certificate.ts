import { execFileSync } from 'node:child_process';

/**
 * Issues a self-signed certificate: `ca` is the certificate alone, and `pair` includes its key. `names` is a subjectAltName in OpenSSL's
 * syntax.
 */
export function issueCertificate(
  names: string,
  { usage = 'serverAuth,clientAuth', days = 2 }: { readonly usage?: string; readonly days?: number } = {},
): { readonly ca: string; readonly pair: string } {
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=test -days ${String(days)} -addext subjectAltName=${names} -addext extendedKeyUsage=${usage}`;
  const pair = execFileSync('openssl', command.split(' '), { encoding: 'utf8', stdio: 'pipe' });
  return { ca: pair.slice(pair.indexOf('-----BEGIN CERTIFICATE')), pair };
}
