import { expect, test } from 'vitest';
import { certificateEnd } from './certificate-end.js';
import { generateEtcdSecrets } from './new-etcd-secrets.js';

const notAfter = new Date('2027-03-01T12:00:00Z');
const on = (date: string): number => new Date(date).getTime();

test('certificates that expire soon give a warning with the date, and an invalid text gives none', async () => {
  const validity = { notBefore: new Date('2026-01-01T00:00:00Z'), notAfter };
  const secrets = await generateEtcdSecrets({ nodes: [], validity });
  expect(certificateEnd(secrets, on('2026-06-01T00:00:00Z'))).toEqual([]);
  expect(certificateEnd(secrets, on('2027-02-17T00:00:00Z'))[0]).toMatch(
    / expire on 2027-03-01, in 12 days: .* renew-certificates /,
  );
  expect(certificateEnd(secrets, on('2027-03-02T00:00:00Z'))[0]).toMatch(/ expired on 2027-03-01: /);
  expect(certificateEnd(new Map([['operator', 'nonsense']]), 0)).toEqual([]);
  expect(certificateEnd(new Map(), 0)).toEqual([]);
});
