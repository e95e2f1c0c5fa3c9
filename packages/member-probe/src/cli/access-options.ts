import { z } from 'zod';
import type { Tls } from '../transport/dial.js';
import type { Bad, Probe, ProbeArguments } from './probe.js';
import { bad, readOptionFile } from './settings.js';

/** The command-line options of probes that support TLS. */
export const tlsOptions: Probe<never, never, never>['options'] = [
  ['--ca-file <path>', 'PEM file with the certificate authority of the members'],
  ['--cert-file <path>', 'PEM file with your client certificate'],
  ['--key-file <path>', 'PEM file with the key of that certificate'],
];

const certificate = [/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/, 'certificate'] as const;

/** The PEM block that each file must contain. It catches a certificate or a public key given in place of the private key. */
const contents = {
  ca: certificate,
  cert: certificate,
  key: [/-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/, 'private key'],
} as const;

/** Reads the files that {@link tlsOptions} name; without any the result is empty. */
export async function readTls({ caFile, certFile, keyFile }: ProbeArguments['options']): Promise<Tls | Bad> {
  if ((certFile === undefined) !== (keyFile === undefined)) {
    return bad('--cert-file and --key-file go together: one of them is missing');
  }
  const tls: { ca?: string; cert?: string; key?: string } = {};
  const files = {
    ca: ['--ca-file', caFile],
    cert: ['--cert-file', certFile],
    key: ['--key-file', keyFile],
  } as const;
  for (const part of ['ca', 'cert', 'key'] as const) {
    const [option, path] = files[part];
    if (path === undefined) continue;
    const read = await readOptionFile(option, path);
    if ('kind' in read) return read;
    if (!read.text.includes('-----BEGIN ')) return bad(`${option} ${path}: is not PEM`);
    const [pattern, name] = contents[part];
    if (!pattern.test(read.text)) return bad(`${option} ${path}: holds no ${name}`);
    tls[part] = read.text;
  }
  return tls;
}

// A password is one line of printable ASCII. A file with anything else is probably the wrong file.
const password = z.string().regex(/^[\x20-\x7e]{1,512}$/);

/** Reads the file that `--password-file` names. */
export async function readPassword(path: string): Promise<{ readonly password: string } | Bad> {
  const read = await readOptionFile('--password-file', path);
  if ('kind' in read) return read;
  const parsed = password.safeParse(read.text.replace(/[\r\n]+$/, ''));
  if (parsed.success) return { password: parsed.data };
  return bad(`--password-file ${path}: does not hold one password and nothing else`);
}
