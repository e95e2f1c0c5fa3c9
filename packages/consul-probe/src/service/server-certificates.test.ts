import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { certificatesFrom } from './server-certificates.js';

const [made, renewed] = ['2026-01-01', '2035-12-01'].map((day) => certificatesFrom(Date.parse(day), 'prod'));
const server = { name: 'consul-1', serviceAddress: '10.0.0.16' };

const certificateIn = (text: string): X509Certificate =>
  new X509Certificate(text.slice(text.indexOf('-----BEGIN CERTIFICATE')));

// Safety rule: old and new certificates must verify with the same CA file, because servers load new ones one at a time and applications
// keep their old file.
test('certificates from before and after a rotation verify with the old and the extended CA certificate', async () => {
  const before = (await made?.newAuthority()) ?? '';
  const after = (await renewed?.extend(before)) ?? '';
  const pairs = [await made?.issue(before, server), await renewed?.issue(after, server)];
  for (const pair of pairs)
    for (const authority of [before, after]) {
      const [one, by] = [certificateIn(pair ?? ''), certificateIn(authority)];
      expect([one.checkIssued(by), one.verify(by.publicKey)]).toEqual([true, true]);
    }
  const ends = [before, after, pairs[1] ?? ''].map((text) => certificateIn(text).validTo.slice(-8, -4));
  expect(ends).toEqual(['2035', '2045', '2045']);
});

test('a certificate has the server’s name, its address, and the name that agents verify', async () => {
  const pair = certificateIn((await made?.issue(await made.newAuthority(), server)) ?? '');
  for (const host of ['consul-1', 'localhost', 'server.prod.consul']) expect(pair.checkHost(host)).toBe(host);
  expect(pair.checkIP('10.0.0.16')).toBe('10.0.0.16');
  expect(pair.checkHost('server.dev.consul')).toBeUndefined();
});
