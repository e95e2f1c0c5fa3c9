// @module-tag programs
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createStoredAuthority, readAuthority } from './authority.js';
import { excludesDomain } from './excluded-domain.js';

const validity = { notBefore: new Date(Date.now() - 60_000), notAfter: new Date(Date.now() + 3_600_000) };

/** The host's openssl verifies certificates as other TLS programs do. */
const tool = 'openssl';

/** Issues a certificate for this name from a CA that excludes a domain, and returns openssl's verdict. */
async function verified(dns: string): Promise<string> {
  const authority = await readAuthority(
    await createStoredAuthority('agents', validity, { excludes: 'prod.consul', uri: 'spiffe://a.consul' }),
  );
  expect(new X509Certificate(authority.certificate).subjectAltName).toBe('URI:spiffe://a.consul');
  const pair = await authority.issue({ name: 'shop', dns: [dns], ips: [], uses: ['client'] });
  const folder = mkdtempSync(join(tmpdir(), 'excluded-'));
  try {
    writeFileSync(join(folder, 'ca.pem'), authority.certificate);
    writeFileSync(join(folder, 'pair.pem'), pair);
    execFileSync(tool, ['verify', '-CAfile', 'ca.pem', 'pair.pem'], { cwd: folder, stdio: 'pipe' });
    return 'good';
  } catch (error) {
    return String(error);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test('a certificate for a host of the excluded domain is invalid, including a wildcard', async () => {
  expect(await verified('localhost')).toBe('good');
  expect(await verified('server.prod.peering.consul')).toBe('good');
  for (const name of ['server.prod.consul', '*.prod.consul', 'SERVER.PROD.CONSUL'])
    expect(await verified(name), name).toContain('excluded subtree violation');
});

test('the excluded domain can be read from a CA certificate', async () => {
  const limited = await readAuthority(
    await createStoredAuthority('a', validity, { excludes: 'prod.consul' }),
  );
  const free = await readAuthority(await createStoredAuthority('a', validity));
  expect(excludesDomain(limited.certificate, 'prod.consul')).toBe(true);
  expect(excludesDomain(limited.certificate, 'stage.consul')).toBe(false);
  expect(excludesDomain(free.certificate, 'prod.consul')).toBe(false);
  await expect(createStoredAuthority('a', validity, { excludes: 'a'.repeat(125) })).rejects.toThrow(
    'too long',
  );
});
