import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A certificate with its key, as PEM. */
export interface Certified {
  readonly certificate: string;
  readonly key: string;
}

/** Debian installs openssl as a dependency of ca-certificates. */
const tool = 'openssl';

/** Creates a one-day certificate with the host's openssl: a CA, or a certificate signed by `by`. `extensions` use openssl's syntax. */
export function certified(name: string, extensions: readonly string[] = [], by?: Certified): Certified {
  const folder = mkdtempSync(join(tmpdir(), 'certificates-'));
  try {
    const more = extensions.flatMap((one) => ['-addext', one]);
    const kind = by === undefined ? [] : ['-CA', 'ca.pem', '-CAkey', 'ca.key'];
    writeFileSync(join(folder, 'ca.pem'), by?.certificate ?? '');
    writeFileSync(join(folder, 'ca.key'), by?.key ?? '', { mode: 0o600 });
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem'];
    const wanted = ['-subj', `/CN=${name}`, '-days', '1', '-out', 'cert.pem'];
    execFileSync(tool, ['req', '-x509', ...key, ...wanted, ...more, ...kind], { cwd: folder, stdio: 'pipe' });
    const text = (file: string): string => readFileSync(join(folder, file), 'utf8');
    return { certificate: text('cert.pem'), key: text('key.pem') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
